using System.Collections.Immutable;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Plan;

/// <summary>Decides which namespaces are created and which are entered.</summary>
internal sealed class NamespacePlan
{
    private const int InterfaceRequestSize = 40;
    private const int InterfaceFlagsOffset = 16;
    private const byte UpAndRunning = 0x41;
    private const int SetInterfaceFlags = 0x8914;
    private const int Inet = 2;
    private const int DatagramCloseOnExec = 0x80002;
    private const string User = "user";
    private const string Pid = "pid";
    private const string InsideLabel = "inside";

    private static readonly ImmutableDictionary<string, ulong> Kinds = new Dictionary<string, ulong>
    {
        ["mount"] = 0x00020000,
        ["cgroup"] = 0x02000000,
        ["uts"] = 0x04000000,
        ["ipc"] = 0x08000000,
        [User] = 0x10000000,
        [Pid] = 0x20000000,
        ["network"] = 0x40000000,
    }.ToImmutableDictionary();

    /// <summary>The CLONE_NEW* flag of each type of namespace.</summary>
    internal static ImmutableDictionary<string, ulong> Flags => Kinds;

    private readonly ImmutableArray<OciNamespace> namespaces;

    private NamespacePlan(ImmutableArray<OciNamespace> namespaces) => this.namespaces = namespaces;

    internal static NamespacePlan For(ImmutableArray<OciNamespace> namespaces)
    {
        foreach (var ns in namespaces)
        {
            if (!Kinds.ContainsKey(ns.Type))
                throw new RuntimeException($"A {ns.Type} namespace is not supported yet.");
            if (ns is { Path: not null, Type: "mount" })
                throw new RuntimeException(
                    $"Joining the {ns.Type} namespace {ns.Path} is not supported: a container always has its own root.");
            if (ns is { Path: null, Type: User })
                throw new RuntimeException("A user namespace needs a path: the shim cannot create one, because it has several threads.");
        }
        if (namespaces.GroupBy(n => n.Type).FirstOrDefault(g => g.Count() > 1) is { } twice)
            throw new RuntimeException($"The {twice.Key} namespace is listed twice.");
        return namespaces.Any(n => n.Type == "mount")
            ? new NamespacePlan(namespaces)
            : throw new RuntimeException("A container needs its own mount namespace.");
    }

    internal bool Creates(string type) => namespaces.Any(n => n.Type == type && n.Path is null);

    /// <summary>Whether the namespace is not the host's, but a new one or another container's.</summary>
    internal bool Separate(string type) => namespaces.Any(n => n.Type == type);

    /// <summary>The path of the user namespace; null when the container uses the host's ids.</summary>
    internal string? UserPath => namespaces.FirstOrDefault(n => n.Type == User)?.Path;

    /// <summary>
    /// Whether the launch needs two processes. Only the children of a process can enter a pid namespace, and namespaces that belong to a
    /// user namespace can only be created after entering that. So a first process enters them and creates the second one, which is the
    /// container's.
    /// </summary>
    internal bool TakesTwoProcesses => namespaces.Any(n => n is { Path: not null, Type: User or Pid });

    /// <summary>The flags for the clone. The cgroup namespace is created later, when the process is in its cgroups.</summary>
    internal ulong CloneFlags => TakesTwoProcesses ? 0 : NewFlags;

    internal ImmutableArray<FileToOpen> Files =>
        [.. namespaces.Where(n => n.Path is not null).Select(n => new FileToOpen(n.Path!, n.Path!))];

    /// <summary>Ends the steps of the first of two processes. The steps that follow are those of the second.</summary>
    internal IEnumerable<LaunchStep> SecondProcess()
    {
        if (!TakesTwoProcesses)
            return [];
        // The user namespace comes last, because from inside it the host's other namespaces cannot be entered.
        return
        [
            .. namespaces.Where(n => n is { Path: not null, Type: Pid }).Concat(namespaces.Where(n => n.Type == User)).Select(Enter),
            new LaunchStep(
                "make the container's namespaces", SystemCall.clone3, SyscallArgument.InnerClone(NewFlags), SyscallArgument.CloneSize)
            {
                JumpWhenZero = InsideLabel,
            },
            new LaunchStep("leave the rest to the second process", SystemCall.exit_group, 0),
            // Become the container's root, because the host's root may have any id there.
            new LaunchStep("become group 0", SystemCall.setresgid, 0, 0, 0) { Label = InsideLabel },
            new LaunchStep("become user 0", SystemCall.setresuid, 0, 0, 0),
        ];
    }

    internal IEnumerable<LaunchStep> Steps()
    {
        foreach (var ns in namespaces.Where(n => n.Path is not null && n.Type is not (User or Pid)))
            yield return Enter(ns);
        if (!Creates("network"))
            yield break;
        var request = new byte[InterfaceRequestSize];
        "lo"u8.CopyTo(request);
        request[InterfaceFlagsOffset] = UpAndRunning;
        yield return new LaunchStep("open a socket", SystemCall.socket, Inet, DatagramCloseOnExec, 0) { Keep = "socket" };
        yield return new LaunchStep(
            "set the loopback interface up", SystemCall.ioctl, SyscallArgument.Result("socket"), SetInterfaceFlags,
            SyscallArgument.Bytes([.. request]));
    }

    private ulong NewFlags =>
        namespaces.Where(n => n.Path is null && n.Type != "cgroup").Aggregate(0UL, (flags, n) => flags | Kinds[n.Type]);

    private static LaunchStep Enter(OciNamespace ns) =>
        new($"enter {ns.Type} namespace {ns.Path}", SystemCall.setns, SyscallArgument.File(ns.Path!), (long)Kinds[ns.Type]);
}
