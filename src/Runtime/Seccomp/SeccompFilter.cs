using System.Collections.Immutable;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Runtime.Seccomp;

/// <summary>A classic BPF program for seccomp(2), ready for the kernel: one word per instruction (struct sock_filter).</summary>
/// <param name="Flags">SECCOMP_FILTER_FLAG_*.</param>
public sealed record SeccompFilter(ImmutableArray<ulong> Instructions, uint Flags)
{
    private const int KernelLimit = 4096;
    private const uint LogFlag = 2;
    private const uint SpecAllowFlag = 4;
    private const uint FirstX32Number = 0x40000000;
    private const int FirstPrivateNumber = 0xf0000; // __ARM_NR_BASE: calls of 32-bit ARM alone, such as cacheflush
    private const uint NoSuchCall = SeccompAction.Errno | 38;

    /// <summary>
    /// Compiles the filter to a balanced tree over the call numbers of each architecture, so that every call needs about nine comparisons.
    /// A list of 400 rules would need 400, and the kernel also runs the filter for every number when it is loaded. The platform's own calls
    /// are checked by their numbers. So are those of 32-bit programs, if the filter names their architecture. x32 calls always get the
    /// default action, and calls of any other architecture kill the process: rules for one numbering must never apply to another.
    /// </summary>
    public static SeccompFilter Compile(OciSeccomp seccomp, SeccompPlatform platform)
    {
        var fallback = SeccompAction.Parse(seccomp.DefaultAction, seccomp.DefaultErrnoRet);
        var bpf = new Bpf();
        var others = bpf.Return(SeccompAction.KillProcess);
        if (seccomp.Architectures.Contains(platform.CallsOf32Bit.Name))
            others = bpf.Branch(Bpf.JumpEqual, platform.CallsOf32Bit.AuditArchitecture,
                bpf.Load(Bpf.NumberOffset, Tree(bpf, seccomp, platform.CallsOf32Bit, fallback)), others);
        var own = platform == SeccompPlatform.X64
            ? bpf.Branch(Bpf.JumpGreaterOrEqual, FirstX32Number, bpf.Return(fallback), Tree(bpf, seccomp, platform.Calls, fallback))
            : Tree(bpf, seccomp, platform.Calls, fallback);
        bpf.Load(Bpf.ArchitectureOffset,
            bpf.Branch(Bpf.JumpEqual, platform.Calls.AuditArchitecture, bpf.Load(Bpf.NumberOffset, own), others));
        var code = bpf.Program();
        if (code.Length > KernelLimit)
            throw new RuntimeException(
                $"The seccomp profile compiles to {code.Length} instructions, but the kernel accepts only {KernelLimit}.");
        return new SeccompFilter(code, ParseFlags(seccomp.Flags));
    }

    private static int Tree(Bpf bpf, OciSeccomp seccomp, SyscallTable table, uint fallback)
    {
        var rules = new SortedDictionary<int, List<OciSyscall>>();
        foreach (var rule in seccomp.Syscalls)
        {
            foreach (var name in rule.Names)
            {
                // A call that this architecture does not have is not an error, because profiles are written for all architectures.
                if (table.Find(name) is not { } number)
                    continue;
                if (!rules.TryGetValue(number, out var list))
                    rules.Add(number, list = []);
                list.Add(rule);
            }
        }

        // Calls that are newer than the profile get ENOSYS, not EPERM, so that libraries fall back to the older call (as in runc).
        var unknown = (fallback & SeccompAction.Mask) == SeccompAction.Errno ? NoSuchCall : fallback;
        var next = 0;
        var ranges = new List<SeccompRange>();
        foreach (var (number, list) in rules)
        {
            var isNewer = next < FirstPrivateNumber && number >= FirstPrivateNumber;
            if (number > next)
                Append(ranges, new SeccompRange((uint)next, isNewer ? unknown : fallback, []));
            var (verdict, judged) = Judged(list, fallback);
            Append(ranges, new SeccompRange((uint)number, verdict, judged));
            next = number + 1;
        }
        Append(ranges, new SeccompRange((uint)next, unknown, []));
        if (ranges[0].First != 0)
            throw new System.Diagnostics.UnreachableException();
        return Search(ranges, 0, ranges.Count);

        int Search(List<SeccompRange> ranges, int from, int to)
        {
            if (to - from == 1)
                return Judge(bpf, ranges[from], table);
            var middle = (from + to) / 2;
            var upper = Search(ranges, middle, to);
            return bpf.Branch(Bpf.JumpGreaterOrEqual, ranges[middle].First, upper, Search(ranges, from, middle));
        }
    }

    private static void Append(List<SeccompRange> ranges, SeccompRange range)
    {
        if (ranges.Count == 0 || ranges[^1].Verdict != range.Verdict || !ranges[^1].Rules.IsEmpty || !range.Rules.IsEmpty)
            ranges.Add(range);
    }

    /// <summary>
    /// Decides about one call as libseccomp does, for which the profiles are written. Rules with the default verdict are ignored, a rule
    /// without conditions takes precedence over those with conditions, and of several without conditions the first one applies.
    /// </summary>
    private static (uint Verdict, ImmutableArray<SeccompRule> Rules) Judged(List<OciSyscall> rules, uint fallback)
    {
        ImmutableArray<SeccompRule> counting = [.. rules.Select(r => new SeccompRule(SeccompAction.Parse(r.Action, r.ErrnoRet), r.Args))
            .Where(r => r.Verdict != fallback)];
        return counting.FirstOrDefault(r => r.Conditions.IsEmpty) is { } always ? (always.Verdict, []) : (fallback, counting);
    }

    private static int Judge(Bpf bpf, SeccompRange range, SyscallTable table)
    {
        var code = bpf.Return(range.Verdict);
        foreach (var rule in range.Rules.Reverse())
        {
            foreach (var conditions in Alternatives(rule.Conditions).Reverse())
            {
                var fail = code;
                code = bpf.Return(rule.Verdict);
                foreach (var condition in conditions.Reverse())
                    code = SeccompComparison.Write(bpf, condition, table.ArgumentWords, code, fail);
            }
        }
        return code;
    }

    /// <summary>All conditions must hold. But if one argument is compared twice, any one condition is enough (as in runc).</summary>
    private static ImmutableArray<ImmutableArray<OciSyscallArg>> Alternatives(ImmutableArray<OciSyscallArg> conditions) =>
        conditions.DistinctBy(c => c.Index).Count() == conditions.Length
            ? [conditions]
            : [.. conditions.Select(c => ImmutableArray.Create(c))];

    private static uint ParseFlags(ImmutableArray<string> flags)
    {
        // Absent flags mean SPEC_ALLOW, as in runc: no extra speculation barriers for every call.
        if (flags.IsEmpty)
            return SpecAllowFlag;
        var all = 0u;
        foreach (var flag in flags)
        {
            all |= flag switch
            {
                "SECCOMP_FILTER_FLAG_TSYNC" => 0, // not needed: the process has one thread when the filter is loaded
                "SECCOMP_FILTER_FLAG_LOG" => LogFlag,
                "SECCOMP_FILTER_FLAG_SPEC_ALLOW" => SpecAllowFlag,
                _ => throw new RuntimeException($"The seccomp flag {flag} is not supported."),
            };
        }
        return all;
    }

    /// <summary>The calls from a number up to the start of the next range.</summary>
    private readonly record struct SeccompRange(uint First, uint Verdict, ImmutableArray<SeccompRule> Rules);

    private sealed record SeccompRule(uint Verdict, ImmutableArray<OciSyscallArg> Conditions);
}
