using System.Buffers.Binary;
using System.Collections.Immutable;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shim.Plan;

/// <summary>The circumstances in which a new process starts.</summary>
/// <param name="IsSecond">Whether a first process has already done the steps of <see cref="ProcessPlan.OfTheHost"/>.</param>
/// <param name="InUserNamespace">Whether its ids differ from the host's.</param>
/// <param name="UnderInit">Whether orch's own init runs as pid 1 and the program as pid 2.</param>
internal readonly record struct ProcessContext(bool IsSecond, bool InUserNamespace, bool UnderInit);

/// <summary>Turns a process that runs as the host's root inside the container's file system into the container's program.</summary>
internal static class ProcessPlan
{
    private const int KeepCapabilities = 8;
    private const int DropBounding = 24;
    private const int SetNoNewPrivileges = 38;
    private const int Ambient = 47;
    private const int AmbientRaise = 2;
    private const int AmbientClear = 4;
    private const uint CapabilityVersion3 = 0x20080522;
    private const int SeccompSetFilter = 1;
    private const int LastCapability = 63;
    private const uint DefaultUmask = 0x12;

    private static readonly ImmutableArray<string> LimitNames =
    [
        "RLIMIT_CPU", "RLIMIT_FSIZE", "RLIMIT_DATA", "RLIMIT_STACK", "RLIMIT_CORE", "RLIMIT_RSS", "RLIMIT_NPROC", "RLIMIT_NOFILE",
        "RLIMIT_MEMLOCK", "RLIMIT_AS", "RLIMIT_LOCKS", "RLIMIT_SIGPENDING", "RLIMIT_MSGQUEUE", "RLIMIT_NICE",
        "RLIMIT_RTPRIO", "RLIMIT_RTTIME",
    ];

    /// <summary>The steps that drop each capability, indexed by number.</summary>
    private static readonly ImmutableArray<LaunchStep> Drops =
        [.. Enumerable.Range(0, LastCapability + 1)
            .Select(number => new LaunchStep($"drop capability {number}", SystemCall.prctl, DropBounding, number))];

    internal static ImmutableArray<LaunchStep> For(
        OciProcess process, ProcessContext context, LaunchFacts host, SeccompFilter? filter, ImmutableArray<string>.Builder warnings)
    {
        var user = process.User;
        // A first process has already added these warnings.
        var ownWarnings = context.IsSecond ? ImmutableArray.CreateBuilder<string>() : warnings;
        // A process that enters a user namespace has every capability there, even those that the host lacks.
        var there = context.InUserNamespace ? host with { Bounding = host.Known, Permitted = host.Known } : host;
        // Without no_new_privs, loading a filter needs CAP_SYS_ADMIN, so it is loaded before that capability is dropped. With no_new_privs
        // it is loaded as late as possible.
        ImmutableArray<LaunchStep> load = filter is null ? [] :
            [new LaunchStep(
                "load the seccomp filter", SystemCall.seccomp, SeccompSetFilter, filter.Flags,
                SyscallArgument.Filter(filter.Instructions))];
        return
        [
            // Before the filter, which may not allow this call. If the former mask is not known, the operand is empty and the thread was
            // not restricted.
            new LaunchStep(
                "run on any processor", SystemCall.sched_setaffinity, 0, SyscallArgument.ProcessorsSize, SyscallArgument.Processors)
            {
                Tolerate = [Errno.EINVAL],
            },
            .. process.ApparmorProfile is { Length: > 0 } profile ? Step.Write("/proc/self/attr/apparmor/exec", $"exec {profile}") : [],
            new LaunchStep($"chdir {process.Cwd}", SystemCall.chdir, process.Cwd)
            {
                WhenInvalid = $"the working directory {process.Cwd} is not a directory",
            },
            .. context.IsSecond ? [] : OomScore(process, host, warnings),
            .. process.Rlimits.SelectMany(limit => Limit(limit, host, ownWarnings)),
            .. process.NoNewPrivileges ? [] : load,
            .. Privileges(process, there, warnings),
            new LaunchStep("umask", SystemCall.umask, (long)(user.Umask ?? DefaultUmask)),
            .. process.NoNewPrivileges ? [new LaunchStep("set no_new_privs", SystemCall.prctl, SetNoNewPrivileges, 1), .. load] : Step.None,
            .. ExecPlan.For(process, context.UnderInit),
        ];
    }

    /// <summary>
    /// The settings that need the host's privileges and are inherited: the OOM score, and limits above those of the launching process. Such
    /// a limit is first set as both soft and hard limit, because descriptors still have to be opened. The exact values follow later.
    /// </summary>
    internal static ImmutableArray<LaunchStep> OfTheHost(OciProcess process, LaunchFacts host, ImmutableArray<string>.Builder warnings) =>
    [
        .. OomScore(process, host, warnings),
        .. process.Rlimits.SelectMany(limit => LimitNames.IndexOf(limit.Type) is >= 0 and var number && limit.Hard > host.HardLimits[number]
            ? Limit(limit with { Soft = limit.Hard }, host, warnings)
            : Step.None),
    ];

    private static IEnumerable<LaunchStep> OomScore(OciProcess process, LaunchFacts host, ImmutableArray<string>.Builder warnings)
    {
        var wanted = process.OomScoreAdj ?? 0;
        var score = host.Has(Capabilities.SysResource) ? wanted : Math.Max(wanted, Math.Min(host.OomScoreAdj, 0));
        if (score != wanted)
            warnings.Add($"oom_score_adj {wanted} needs CAP_SYS_RESOURCE, which orch does not have on this host: {score} is used instead.");
        return score == host.OomScoreAdj
            ? []
            : Step.Write("/proc/self/oom_score_adj", score.ToString(System.Globalization.CultureInfo.InvariantCulture));
    }

    private static ImmutableArray<LaunchStep> Limit(OciRlimit limit, LaunchFacts host, ImmutableArray<string>.Builder warnings)
    {
        var number = LimitNames.IndexOf(limit.Type);
        if (number < 0)
            throw new RuntimeException($"'{limit.Type}' is not a resource limit.");
        if (limit.Soft > limit.Hard)
            throw new RuntimeException($"The soft limit of {limit.Type} ({limit.Soft}) is above the hard limit ({limit.Hard}).");
        var hard = host.Has(Capabilities.SysResource) ? limit.Hard : Math.Min(limit.Hard, host.HardLimits[number]);
        var soft = Math.Min(limit.Soft, hard);
        if (hard != limit.Hard)
            warnings.Add(
                $"{limit.Type} {limit.Hard} needs CAP_SYS_RESOURCE, which orch does not have on this host: {hard} is used instead.");
        var pair = new byte[16];
        BinaryPrimitives.WriteUInt64LittleEndian(pair, soft);
        BinaryPrimitives.WriteUInt64LittleEndian(pair.AsSpan(8), hard);
        return [new LaunchStep($"set {limit.Type} to {soft}:{hard}", SystemCall.prlimit64, 0, number, SyscallArgument.Bytes([.. pair]), 0)];
    }

    private static List<LaunchStep> Privileges(OciProcess process, LaunchFacts host, ImmutableArray<string>.Builder warnings)
    {
        var user = process.User;
        var sets = process.Capabilities ?? new OciCapabilities();
        var bounding = Capabilities.Mask(sets.Bounding) & host.Bounding;
        var permitted = Capabilities.Mask(sets.Permitted) & host.Permitted;
        var effective = Capabilities.Mask(sets.Effective) & permitted;
        var inheritable = Capabilities.Mask(sets.Inheritable) & host.Permitted & host.Bounding;
        var ambient = Capabilities.Mask(sets.Ambient) & permitted & inheritable;
        if (Capabilities.Mask(sets.Bounding) != bounding)
            warnings.Add(
                $"The container does not get {Names(Capabilities.Mask(sets.Bounding) & ~bounding)}: orch does not have it on this host.");

        var steps = new List<LaunchStep>();
        for (var number = 0; number <= LastCapability; number++)
        {
            if (((host.Bounding & ~bounding) >> number & 1) != 0)
                steps.Add(Drops[number]);
        }
        if (user.Uid != 0)
            steps.Add(new LaunchStep("keep capabilities", SystemCall.prctl, KeepCapabilities, 1));
        steps.Add(new LaunchStep("set groups", SystemCall.setgroups, user.AdditionalGids.Length, Groups(user.AdditionalGids)));
        steps.Add(new LaunchStep($"become group {user.Gid}", SystemCall.setresgid, user.Gid, user.Gid, user.Gid));
        steps.Add(new LaunchStep($"become user {user.Uid}", SystemCall.setresuid, user.Uid, user.Uid, user.Uid));
        steps.Add(new LaunchStep("set capabilities", SystemCall.capset, Header(), Data(effective, permitted, inheritable)));
        steps.Add(new LaunchStep("clear ambient capabilities", SystemCall.prctl, Ambient, AmbientClear, 0, 0, 0));
        for (var number = 0; number <= LastCapability; number++)
        {
            if ((ambient >> number & 1) != 0)
                steps.Add(new LaunchStep($"raise ambient capability {number}", SystemCall.prctl, Ambient, AmbientRaise, number, 0, 0));
        }
        return steps;
    }

    private static string Names(ulong mask) =>
        string.Join(
            ", ", Enumerable.Range(0, CapabilityNames.All.Length).Where(n => (mask >> n & 1) != 0).Select(n => CapabilityNames.All[n]));

    private static SyscallArgument Groups(ImmutableArray<uint> groups)
    {
        var bytes = new byte[groups.Length * sizeof(uint)];
        for (var i = 0; i < groups.Length; i++)
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(i * sizeof(uint)), groups[i]);
        return SyscallArgument.Bytes([.. bytes]);
    }

    private static SyscallArgument Header()
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, CapabilityVersion3);
        return SyscallArgument.Bytes([.. bytes]);
    }

    /// <summary>Two of struct { u32 effective, permitted, inheritable }, for the lower and the upper halves.</summary>
    private static SyscallArgument Data(ulong effective, ulong permitted, ulong inheritable)
    {
        var bytes = new byte[24];
        var sets = new[] { effective, permitted, inheritable };
        for (var i = 0; i < sets.Length; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(4 * i), (uint)sets[i]);
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(12 + (4 * i)), (uint)(sets[i] >> 32));
        }
        return SyscallArgument.Bytes([.. bytes]);
    }
}
