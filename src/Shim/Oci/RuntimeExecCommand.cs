using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Streams;
using Orchestrator.Shim.Containers;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Oci;

/// <summary><c>orch runtime exec</c>: runs another program in a container.</summary>
internal sealed class RuntimeExecCommand(RuntimeArguments call, string root, RuncLogWriter report)
{
    private const int FirstFile = 3;

    private readonly ContainerFolder folder = new(root, call.Container);
    private readonly LaunchFacts host = LaunchFactsReader.Read();

    internal int Run()
    {
        var container = folder.Load();
        var cgroup = ContainerFolder.CgroupOf(host.Cgroups, container);
        var status = folder.Status(container, cgroup);
        if (status is not (OciStatus.Running or OciStatus.Created))
            throw new RuntimeException($"cannot exec in a {status.ToWireName()} container");
        var process = ReadProcess(container.Spec.Process);
        var detached = call.Has("detach");
        if (process.Terminal && detached && call.Get("console-socket") is null)
            throw new RuntimeException("cannot allocate tty without --console-socket if --detach is set");

        var (launched, terminal) = Launch(container, cgroup, process);
        using (launched.PidFd)
        using (terminal)
        {
            if (terminal is not null && call.Get("console-socket") is { } socket)
                InheritedStdio.Send(terminal, socket);
            if (call.Get("pid-file") is { } file)
                AtomicFile.ReplaceUnsynced(Path.GetFullPath(file), System.Text.Encoding.UTF8.GetBytes($"{launched.Pid}"));
            return detached ? 0 : ForegroundProcess.Wait(launched.PidFd, call.Get("console-socket") is null ? terminal : null).ExitCode;
        }
    }

    /// <summary>
    /// The process of the flags, or of the file that they name. What the flags leave out is as in the container's own process.
    /// </summary>
    private OciProcess ReadProcess(OciProcess own)
    {
        if (call.Get("process") is { } path)
            return Parse(InputFile.Read(path));
        if (call.Arguments.Length < 2)
            throw new RuntimeException("usage: orch runtime exec [FLAGS] CONTAINER COMMAND [ARG...]");
        ImmutableArray<string> more = [.. call.GetAll("cap").Select(c => c.StartsWith("CAP_", StringComparison.Ordinal) ? c : $"CAP_{c}")];
        var sets = own.Capabilities ?? new OciCapabilities();
        return own with
        {
            Args = [.. call.Arguments.Skip(1)],
            Env = own.Env.AddRange(call.GetAll("env")),
            Cwd = call.Get("cwd") ?? own.Cwd,
            Terminal = call.Has("tty"),
            ApparmorProfile = call.Get("apparmor") ?? own.ApparmorProfile,
            NoNewPrivileges = own.NoNewPrivileges || call.Has("no-new-privs"),
            User = ReadUser(own.User),
            Capabilities = more.IsEmpty ? own.Capabilities : sets with
            {
                Bounding = [.. sets.Bounding.Union(more)],
                Effective = [.. sets.Effective.Union(more)],
                Permitted = [.. sets.Permitted.Union(more)],
            },
        };
    }

    private OciUser ReadUser(OciUser own)
    {
        var user = own;
        if (call.Get("user") is { } text)
        {
            var parts = text.Split(':');
            user = new OciUser { Uid = Id(parts[0], text), Gid = parts.Length > 1 ? Id(parts[1], text) : 0, Umask = own.Umask };
        }
        var groups = call.GetAll("additional-gids");
        return groups.IsEmpty ? user : user with { AdditionalGids = [.. groups.Select(g => Id(g, g))] };
    }

    private static uint Id(string text, string all) => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
        ? id : throw new RuntimeException($"'{all}' is not a numeric UID[:GID]: names of the container are not looked up");

    private static OciProcess Parse(byte[] json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            var problems = ConfigCheck.ProcessProblems(document.RootElement).ToList();
            return problems.Count > 0 ? throw new RuntimeException($"--process: {string.Join("; ", problems)}")
                : OciJson.OciProcess.Read(document.RootElement) ?? throw new RuntimeException("--process: the file contains null");
        }
        catch (JsonException error)
        {
            throw new RuntimeException($"--process: {error.Message}", error);
        }
    }

    private (LaunchedProcess Process, SafeFileHandle? Terminal) Launch(SavedContainer container, Cgroup cgroup, OciProcess process)
    {
        AppArmor.Demand(process);
        process = process with { OomScoreAdj = process.OomScoreAdj ?? container.Spec.Process.OomScoreAdj ?? host.OomScoreAdj };
        var linux = container.Spec.Linux;
        var settings = new ProcessSettings
        {
            Filter = linux.Seccomp is { } seccomp ? SeccompFilter.Compile(seccomp, SeccompPlatform.Own) : null,
            UserIds = linux.UidMappings,
            GroupIds = linux.GidMappings,
        };
        using var files = new OpenFiles();
        using var first = PidFd.Open(container.Pid);
        files.Borrow(EnterPlan.Container, first);
        var groups = cgroup.OpenJoinFiles().ToList();
        foreach (var (name, file) in groups)
            files.Own(name, file);
        var warnings = ImmutableArray.CreateBuilder<string>();
        var steps = EnterPlan.For(
            new(container.Id, groups.Select(g => g.Name), settings), new ExecLaunch { ExecId = "", Process = process }, host, warnings)
            .Select(step => step.Call == SystemCall.close_range
                ? step with { Arguments = step.Arguments.SetItem(0, FirstFile + call.Number("preserve-fds")) }
                : step);
        var user = new OciUser
        {
            Uid = IdMap.ToHost(linux.UidMappings, process.User.Uid, "user"),
            Gid = IdMap.ToHost(linux.GidMappings, process.User.Gid, "group"),
        };
        var terminal = process.Terminal ? OpenTerminal(container.Pid, process, user, files) : null;
        try
        {
            if (terminal is null)
            {
                foreach (var (name, number) in new[] { (FifoNames.Stdin, 0), (FifoNames.Stdout, 1), (FifoNames.Stderr, 2) })
                    files.Borrow(name, InheritedStdio.Give(number, user));
            }
            using var program = new LaunchProgram([.. steps], files.Numbers);
            var launched = cgroup.CloneInto(container.Pid, group => program.Run(0, group, first));
            foreach (var warning in warnings)
                report.Warning(warning);
            return (launched, terminal);
        }
        catch (LaunchFailedException failed)
        {
            terminal?.Dispose();
            throw ExecPlan.Explain(process, failed);
        }
        catch
        {
            terminal?.Dispose();
            throw;
        }
    }

    private static SafeFileHandle OpenTerminal(int pid, OciProcess process, OciUser user, OpenFiles files)
    {
        var master = Terminal.OpenMasterOf(pid);
        var slave = Terminal.OpenSlave(master);
        files.Own(EnterPlan.Terminal, slave);
        if (user.Uid != 0)
            Fifo.ChangeOwner(slave, user.Uid, uint.MaxValue); // the terminal keeps its group
        if (process.ConsoleSize is { } size)
            Terminal.Resize(master, size.Height, size.Width);
        return master;
    }
}
