using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Worker.Engine.SharedFolders;

/// <summary>
/// Refuses <c>FALLOC_FL_ZERO_RANGE</c> in a container with a shared folder. GlusterFS's client drops the flag, so the call would succeed
/// and leave the old bytes. Many file systems lack this mode, so programs write the zeros themselves after <c>EOPNOTSUPP</c>.
/// </summary>
internal static class ZeroRangeFilter
{
    private const string Call = "fallocate";
    private const ulong ZeroRange = 0x10;

    private static readonly OciSyscall Refusal = new()
    {
        Names = [Call], Action = "SCMP_ACT_ERRNO", ErrnoRet = Errno.EOPNOTSUPP, Args = [FlagIs(ZeroRange)],
    };

    /// <summary>An unconfined container stays without a filter.</summary>
    internal static LaunchRequest AddTo(LaunchRequest request, Version kernel)
    {
        if (request.SeccompUnconfined)
            return request;
        var (spec, capabilities) = (request.Spec, request.Spec.Process.Capabilities?.Bounding ?? []);
        var filter = spec.Linux.Seccomp ?? SeccompProfile.Default.For(capabilities.ToHashSet(), kernel, SeccompPlatform.Own);
        return request with { Spec = spec with { Linux = spec.Linux with { Seccomp = AddTo(filter) } } };
    }

    internal static OciSeccomp AddTo(OciSeccomp filter) => filter with { Syscalls = [Refusal, .. filter.Syscalls.SelectMany(Narrow)] };

    /// <summary>A rule without conditions would take precedence over the refusal.</summary>
    private static OciSyscall[] Narrow(OciSyscall rule) => rule.Args.IsEmpty && rule.Names.Contains(Call)
        ? [rule with { Names = rule.Names.Remove(Call) }, rule with { Names = [Call], Args = [FlagIs(0)] }]
        : [rule];

    private static OciSyscallArg FlagIs(ulong value) => new() { Index = 1, Op = "SCMP_CMP_MASKED_EQ", Value = ZeroRange, ValueTwo = value };
}
