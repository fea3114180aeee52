using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Launch;

namespace Orchestrator.Lab;

/// <summary>Makes hosts and runs programs in them.</summary>
public static class LabHost
{
    private static readonly Version MinKernelForDestroy = new(6, 12);

    /// <summary>Creates a host. Its cgroups must exist. If a step fails, nothing is left.</summary>
    /// <exception cref="LabException">The kernel refused a step, which the message names.</exception>
    public static ProcessIdentity Make(LabHostSpec spec, LabCgroups groups)
    {
        using var files = new OpenFiles();
        var (own, system) = (groups.OpenOwn().ToList(), groups.OpenSystem(unified: true).ToList());
        foreach (var (name, file) in own.Concat(system))
            files.Own(name, file);
        files.Own(LabHostPlan.Holder, CurrentProcess.SealedFile("orch-lab-host", HolderProgram.Image()));
        files.Own(LabHostPlan.Nothing, KernelFile.Open("/dev/null", KernelFile.ReadWrite));
        var steps = LabHostPlan.For(spec with
        {
            Cgroups = groups.Mounts,
            Groups = [.. own.Select(g => g.Name)],
            SystemGroups = [.. system.Select(g => g.Name)],
            Hidden = [.. Mounts.Below("/run").Concat(Mounts.Below("/sys")).Concat(Mounts.Below("/proc")).Concat(ForeignMounts())],
        });
        using var unified = groups.OpenUnified(system: false);
        return ReapInBackground(Run(steps, files, LabHostPlan.Namespaces, unified, $"make host {spec.Hostname}"));
    }

    /// <summary>
    /// The mounts that other engines on this machine have made for their containers. The host must not copy them: a copy would keep the
    /// mount, and a namespace that is mounted there, after its owner has removed it.
    /// </summary>
    private static IEnumerable<string> ForeignMounts() =>
        Mounts.OfTypes("nsfs")
            .Concat(Mounts.OfTypes("overlay")
                .Where(p => p.StartsWith("/var/", StringComparison.Ordinal) || p.StartsWith("/tmp/", StringComparison.Ordinal)));

    /// <summary>
    /// Leaves a program running in the background. A thread reaps it when it ends, because a host is only gone when all of its processes
    /// have been reaped, also those with a parent outside. If this process ends first, the machine's first process does it.
    /// </summary>
    public static ProcessIdentity ReapInBackground(LaunchedProcess process)
    {
        var mark = ProcessIdentity.FromPid(process.Pid);
        new Thread(() =>
        {
            using (process.PidFd)
                PidFd.Wait(process.PidFd);
        }, maxStackSize: 128 << 10) { Name = $"collect {process.Pid}", IsBackground = true }.Start();
        return mark;
    }

    /// <summary>Runs a program in a host; the caller waits for it and closes its descriptor.</summary>
    /// <exception cref="LabException">The host is not running, or the program cannot be started in it.</exception>
    public static LaunchedProcess Enter(ProcessIdentity host, LabCgroups groups, LabProcessSpec entry)
    {
        using var held = host.Find() ?? throw new LabException("the host is not running");
        using var files = new OpenFiles();
        var system = groups.OpenSystem(unified: false).ToList();
        foreach (var (name, file) in system)
            files.Own(name, file);
        files.Borrow(LabEnterPlan.Host, held);
        if (entry.Log is { } log)
        {
            files.Borrow(LabEnterPlan.Log, log);
            files.Own(LabEnterPlan.Nothing, KernelFile.Open("/dev/null", KernelFile.ReadOnly));
        }

        using var unified = groups.OpenUnified(system: true);
        try
        {
            using var program = new LaunchProgram(LabEnterPlan.For(entry, system.Select(g => g.Name)), files.Numbers);
            return program.Run(0, Number(unified));
        }
        catch (LaunchFailedException failed)
        {
            var why = LabEnterPlan.Explain(entry, failed);
            throw new LabException(why.Message, why) { ExitCode = why.ExitCode is 126 or 127 ? why.ExitCode : 1 };
        }
    }

    /// <summary>
    /// Closes the connections of a host whose processes have all ended. Otherwise the kernel keeps the network namespace until the
    /// connections have sent their data, which takes minutes if the other end does not answer. Older kernels cannot close them (see
    /// <see cref="SocketDiagnostics.DestroyConnections"/>).
    /// </summary>
    public static async Task DestroyConnectionsAsync(SafeFileHandle ns)
    {
        if (Environment.OSVersion.Version < MinKernelForDestroy)
            return;
        using var thread = new NamespaceThread("lab network");
        await thread.RunAsync(() =>
        {
            Namespaces.EnterNetwork(ns);
            using var diagnostics = NetlinkSocket.Open(NetlinkFamily.SocketDiagnostics);
            SocketDiagnostics.DestroyConnections(diagnostics);
        });
    }

    /// <summary>Calls <paramref name="act"/> with the host's network namespace, which is closed afterwards.</summary>
    public static async Task InNetworkAsync(ProcessIdentity host, Func<SafeFileHandle, Task> act)
    {
        using var ns = OpenNetwork(host);
        await act(ns);
    }

    /// <summary>Opens the host's network namespace.</summary>
    public static SafeFileHandle OpenNetwork(ProcessIdentity host)
    {
        using var held = host.Find() ?? throw new LabException("the host is not running");
        var ns = Namespaces.Open($"/proc/{host.Pid}/ns/net");
        if (!PidFd.HasEnded(held))
            return ns;
        ns.Dispose();
        throw new LabException("the host is not running");
    }

    private static LaunchedProcess Run(
        System.Collections.Immutable.ImmutableArray<LaunchStep> steps, OpenFiles files, ulong namespaces, SafeFileHandle? unified,
        string what)
    {
        try
        {
            using var program = new LaunchProgram(steps, files.Numbers);
            return program.Run(namespaces, Number(unified));
        }
        catch (Exception failed) when (failed is LaunchFailedException or LinuxException)
        {
            throw new LabException($"{what}: {failed.Message}", failed);
        }
    }

    private static int? Number(SafeFileHandle? file) => file is null ? null : (int)file.DangerousGetHandle();
}
