namespace Orchestrator.Linux.Netlink;

/// <summary>The netfilter hook of a nat or filter chain, <c>linux/netfilter.h</c>.</summary>
public enum NftHook : uint
{
    PreRouting = 0,
    Input = 1,
    Forward = 2,
    Output = 3,
    PostRouting = 4,
}

/// <summary>The verdict of an nf_tables rule, <c>linux/netfilter.h</c> and <c>nf_tables.h</c>.</summary>
public enum NftVerdict
{
    Drop = 0,
    Accept = 1,
    Jump = -3,
    Goto = -4,
    Return = -5,
}
