using System.Collections.Immutable;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>A host's IPsec associations and policies, either existing or wanted.</summary>
internal sealed record IpsecState(ImmutableHashSet<SecurityAssociation> Associations, ImmutableHashSet<SecurityPolicy> Policies)
{
    internal static IpsecState None { get; } = new([], []);

    internal bool IsEmpty => Associations.IsEmpty && Policies.IsEmpty;

    /// <summary>
    /// Whether the host needs a new key pair. No association is created twice from one key pair: the other host would keep its half, and
    /// drop the new packets as replays. So the key pair ends when an association is lost, and when the host gives up all of them.
    /// </summary>
    /// <param name="made">What the host has made from the key pair.</param>
    /// <param name="have">What the kernel has.</param>
    internal static bool NeedsNewKey(IpsecState made, IpsecState have, IpsecState want) => want.IsEmpty
        ? !made.Associations.IsEmpty
        : made.Associations.Any(association => want.Associations.Contains(association) && !have.Associations.Contains(association));

    /// <summary>The requests that lead from one state to the other. At no moment between them does a packet lack its policy.</summary>
    internal static NetlinkBatch Changes(IpsecState have, IpsecState want)
    {
        var batch = new NetlinkBatch();
        foreach (var policy in want.Policies.Except(have.Policies))
            batch.Add(policy);
        foreach (var gone in have.Associations.Except(want.Associations)) // first: a host's new key takes the place of its former one
            batch.Delete(gone);
        foreach (var more in want.Associations.Except(have.Associations))
            batch.Add(more);
        foreach (var policy in have.Policies.Except(want.Policies))
            batch.Delete(policy);
        return batch;
    }
}
