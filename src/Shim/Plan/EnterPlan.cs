using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Runtime.State;

namespace Orchestrator.Shim.Plan;

/// <summary>A running container that a program is to be executed in.</summary>
/// <param name="Id">Names its keyring.</param>
/// <param name="LegacyGroups">Its groups in the v1 hierarchies. The launching process provides the <c>tasks</c> file of each. In the v2
/// group the process is created directly.</param>
internal sealed record EnteredContainer(string Id, IEnumerable<string> LegacyGroups, ProcessSettings Settings);

/// <summary>
/// The plan for a further process in a running container. It is created directly in the container's pid namespace, because a running
/// process cannot enter one, and then joins the cgroups and the other namespaces.
/// </summary>
internal static class EnterPlan
{
    /// <summary>The name of the descriptor (a pidfd) for the container's first process, which the launching process provides.</summary>
    internal const string Container = "container";

    /// <summary>The name of the descriptor for the process's end of the terminal.</summary>
    internal const string Terminal = "terminal";

    // Mount, cgroup, uts, ipc, network.
    private const ulong OtherNamespaces = 0x00020000 | 0x02000000 | 0x04000000 | 0x08000000 | 0x40000000;
    private const ulong UserNamespace = 0x10000000;
    private const int KeyctlJoinSession = 1;

    /// <param name="warnings">Receives a warning for each setting that this host can only apply in part.</param>
    internal static ImmutableArray<LaunchStep> For(
        EnteredContainer container, ExecLaunch launch, LaunchFacts host, ImmutableArray<string>.Builder warnings) =>
    [
        .. ProcessPlan.OfTheHost(launch.Process, host, warnings),
        .. container.LegacyGroups.Select(d => new LaunchStep($"join cgroup {d}", SystemCall.write, SyscallArgument.File(d), "0", 1)),
        new LaunchStep("enter the container's namespaces", SystemCall.setns, SyscallArgument.File(Container),
            (long)(container.Settings.UserIds.IsEmpty ? OtherNamespaces : OtherNamespaces | UserNamespace)),
        new LaunchStep("setsid", SystemCall.setsid),
        new LaunchStep("join the container's keyring", SystemCall.keyctl, KeyctlJoinSession, $"_ses.{container.Id}")
        {
            Tolerate = [Errno.ENOSYS, Errno.EPERM, Errno.EDQUOT, Errno.EACCES],
        },
        .. container.Settings.UserIds.IsEmpty ? Step.None :
        [
            // Become the container's root, because the host's root may have any id there.
            new LaunchStep("become group 0", SystemCall.setresgid, 0, 0, 0),
            new LaunchStep("become user 0", SystemCall.setresuid, 0, 0, 0),
        ],
        .. StdioPlan.For(launch.Process.Terminal),
        new LaunchStep("close descriptors", SystemCall.close_range, 3, uint.MaxValue, 0),
        .. ProcessPlan.For(
            launch.Process, new ProcessContext(IsSecond: true, !container.Settings.UserIds.IsEmpty, UnderInit: false), host,
            container.Settings.Filter, warnings),
    ];

    /// <summary>Explains a failure with Docker's message and exit code.</summary>
    internal static RuntimeException Explain(OciProcess process, LaunchFailedException failure)
    {
        var known = ExecPlan.Explain(process, failure);
        var (what, code) = failure.Step.Call switch
        {
            SystemCall.chdir => ($"chdir to cwd (\"{process.Cwd}\") set in config.json failed: {Words(failure.Errno)}",
                failure.Errno == Errno.ENOENT ? 127 : 126),
            SystemCall.setns when failure.Errno == Errno.ESRCH => ("the container has ended", 126),
            _ => (known.Message, known.ExitCode is 126 or 127 ? known.ExitCode : 126),
        };
        return new RuntimeException($"OCI runtime exec failed: exec failed: unable to start container process: {what}: unknown", failure)
        {
            ExitCode = code,
        };
    }

    internal static RuntimeException Ended(string container) => new($"Container {container} is not running") { ExitCode = 126 };

    private static string Words(int errno) => errno switch
    {
        Errno.ENOENT => "no such file or directory",
        Errno.ENOTDIR => "not a directory",
        Errno.EACCES => "permission denied",
        _ => $"errno {errno}",
    };
}
