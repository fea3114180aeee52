using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.State;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shim.Init;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Containers;

/// <summary>Executes a launch plan: creates the cgroups and FIFOs, opens the descriptors, and starts the process. Thread-safe.</summary>
internal sealed partial class Launcher : IDisposable
{
    private readonly string directory;
    private readonly TimeProvider time;
    private readonly LaunchFacts host = LaunchFactsReader.Read();
    private readonly SafeFileHandle nothing = KernelFile.Open("/dev/null", KernelFile.ReadWrite);
    private readonly SafeFileHandle init = CurrentProcess.SealedFile("orch-init", InitProgram.Image());
    private readonly ConcurrentDictionary<ulong, SeccompFilter> filters = new();
    private readonly ConcurrentDictionary<string, SeccompFilter> compiled = new();
    private readonly ConcurrentDictionary<string, PathKind> kernelPaths = new();

    /// <param name="directory">The directory in which each container has a subdirectory with its FIFOs.</param>
    /// <param name="time">The clock for the times of starts and log lines.</param>
    internal Launcher(string directory, TimeProvider time)
    {
        this.directory = directory;
        this.time = time;
        Directory.CreateDirectory(directory);
    }

    /// <summary>The layout of the host's cgroup mounts.</summary>
    internal CgroupLayout Layout => host.Cgroups;

    /// <summary>The mount points of the host's cgroup hierarchies.</summary>
    internal IEnumerable<string> CgroupMounts =>
        host.Cgroups.Legacy.Select(h => h.MountPoint).Append(host.Cgroups.Unified).OfType<string>();

    /// <summary>Starts the container's process. On failure, everything created for it is removed.</summary>
    internal (Container Container, IReadOnlyList<string> Warnings) Launch(LaunchRequest request, Action<Exception> logFailed)
    {
        var spec = request.Spec;
        if (request.Id.Length == 0 || request.Id.AsSpan().IndexOfAny("/\0") >= 0 || request.Id.StartsWith('.'))
            throw new RuntimeException($"'{request.Id}' cannot be a container's id.");
        var path = spec.Linux.CgroupsPath ?? $"/orch/{request.Id}";
        var groups = CgroupPlan.For(host.Cgroups, path, spec.Linux.Resources);
        var filter = Filter(request);
        var settings = ProcessSettings.From(request, filter);
        var plan = LaunchPlan.For(request, host, groups, filter, GetPathKind);

        var undo = new Stack<Action>();
        try
        {
            var own = OwnFolder(request);
            var stateFiles = new ContainerStateFiles(own);
            if (!KernelFile.MakeDirectory(own, 0x1c0))
                throw new RuntimeException($"{own} already exists: an earlier container {request.Id} could not be removed completely.");
            undo.Push(stateFiles.Delete);
            stateFiles.Write(LaunchRecord.From(request, path, settings));
            var cgroup = Cgroup.Create(groups);
            undo.Push(cgroup.Remove);
            using var files = new OpenFiles();
            files.Borrow(LaunchPlan.Init, init);
            var (output, input) = OpenStdio(request, plan, files, logFailed, undo);
            undo.Push(output.Dispose);

            var warnings = plan.Warnings.Concat(cgroup.DroppedLimits()).ToList();
            PlannedFiles.Open(request, plan, cgroup, files, warnings);
            undo.Push(() => ContainerHooks.AfterStop(own, warning => logFailed(new RuntimeException(warning))));
            var process = HookPausePlan.IsNeeded(request)
                ? new ContainerHooks(own, request, new(request.Id, [], settings), host).Launch(plan, cgroup, files, warnings)
                : Run(plan, cgroup, files);
            undo.Push(() => End(process));
            var started = new StartedRecord(process.Pid, ProcessStat.Read(process.Pid)?.StartTime ?? 0, time.GetUtcNow());
            stateFiles.Write(started);
            var container = new Container
            {
                Id = request.Id, Started = started, PidFd = process.PidFd, Parent = Parent.This, Cgroup = cgroup, Output = output,
                Input = input, StateFiles = stateFiles, Settings = settings,
            };
            return (container, warnings);
        }
        catch (Exception error)
        {
            var failure = error switch
            {
                LaunchFailedException failed => ExecPlan.Explain(spec.Process, failed),
                RuntimeException known => known,
                _ => new RuntimeException(error.Message, error),
            };
            throw Undo(undo, failure);
        }
    }

    private string OwnFolder(LaunchRequest request) => $"{directory}/{request.Id}";

    public void Dispose()
    {
        nothing.Dispose();
        init.Dispose();
    }

    /// <summary>Ends a container for which no state file could be written: the next shim would not find it.</summary>
    private static void End(LaunchedProcess process)
    {
        PidFd.Signal(process.PidFd, Signals.Kill);
        PidFd.Wait(process.PidFd);
        process.PidFd.Dispose();
    }

    /// <summary>The container's user with the host's ids.</summary>
    internal static OciUser OnHost(OciSpec spec) => spec.Process.User with
    {
        Uid = IdMap.ToHost(spec.Linux.UidMappings, spec.Process.User.Uid, "user"),
        Gid = IdMap.ToHost(spec.Linux.GidMappings, spec.Process.User.Gid, "group"),
    };

    private static LaunchedProcess Run(LaunchPlan plan, Cgroup cgroup, OpenFiles files)
    {
        using var unified = cgroup.OpenUnified();
        using var program = new LaunchProgram(plan.Steps, files.Numbers);
        return program.Run(plan.Namespaces, unified is null ? null : (int)unified.DangerousGetHandle());
    }

    /// <summary>
    /// Creates an output FIFO and returns its reading end. The container's end is also open for reading. So the FIFO has a reader while the
    /// container runs, and the container gets no SIGPIPE when the shim dies.
    /// </summary>
    private static SafeFileHandle OpenFifo(string own, string name, OciUser user, OpenFiles files)
    {
        var path = $"{own}/{name}";
        Fifo.Make(path);
        var reader = KernelFile.Open(path, KernelFile.ReadOnly | KernelFile.NonBlocking);
        files.Own(name, KernelFile.Open(path, KernelFile.ReadWrite));
        if (user.Uid != 0 || user.Gid != 0)
            Fifo.ChangeOwner(reader, user.Uid, user.Gid);
        return reader;
    }

    private SeccompFilter? Filter(LaunchRequest request)
    {
        if (request.Spec.Linux.Seccomp is { } own)
            return Shared(SeccompFilter.Compile(own, SeccompPlatform.Own));
        if (request.SeccompUnconfined)
            return null;
        return DefaultFilter(request.Spec.Process.Capabilities?.Bounding ?? []);
    }

    private SeccompFilter DefaultFilter(ImmutableArray<string> capabilities) => filters.GetOrAdd(
        Capabilities.Mask(capabilities), _ => SeccompFilter.Compile(
            SeccompProfile.Default.For(capabilities.ToHashSet(), host.Kernel, SeccompPlatform.Own), SeccompPlatform.Own));

    /// <summary>Returns one shared object for all containers with the same filter.</summary>
    private SeccompFilter Shared(SeccompFilter filter) => compiled.GetOrAdd(
        Convert.ToHexString(
            System.Security.Cryptography.SHA256.HashData(
                System.Runtime.InteropServices.MemoryMarshal.AsBytes(filter.Instructions.AsSpan())))
            + filter.Flags, filter);

    /// <summary>
    /// Checks what exists at a path. The content of /proc and /sys does not change while the shim runs, so these results are cached.
    /// </summary>
    private PathKind GetPathKind(string path) =>
        path.StartsWith("/proc/", StringComparison.Ordinal) || path.StartsWith("/sys/", StringComparison.Ordinal)
        ? kernelPaths.GetOrAdd(path, ReadPathKind)
        : ReadPathKind(path);

    private static PathKind ReadPathKind(string path) =>
        Directory.Exists(path) ? PathKind.Directory : File.Exists(path) ? PathKind.File : PathKind.Missing;

    private static Exception Undo(Stack<Action> undo, RuntimeException failure)
    {
        var more = new List<Exception>();
        foreach (var step in undo)
        {
            try
            {
                step();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                more.Add(error);
            }
        }
        return more.Count == 0
            ? failure
            : new RuntimeException($"{failure.Message}; and undoing it failed: {string.Join("; ", more.Select(e => e.Message))}",
                new AggregateException([failure, .. more]))
            {
                ExitCode = failure.ExitCode,
            };
    }
}
