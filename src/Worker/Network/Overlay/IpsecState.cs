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
    /// <param name="actual">What the kernel has.</param>
    internal static bool NeedsNewKey(IpsecState made, IpsecState actual, IpsecState desired) => desired.IsEmpty
        ? !made.Associations.IsEmpty
        : made.Associations.Any(association => desired.Associations.Contains(association) && !actual.Associations.Contains(association));

    /// <summary>The requests that lead from one state to the other. At no moment between them does a packet lack its policy.</summary>
    internal static NetlinkBatch Changes(IpsecState actual, IpsecState desired)
    {
        var batch = new NetlinkBatch();
        foreach (var policy in desired.Policies.Except(actual.Policies))
            batch.Add(policy);
        foreach (var gone in actual.Associations.Except(desired.Associations)) // first: a host's new key takes the place of its former one
            batch.Delete(gone);
        foreach (var more in desired.Associations.Except(actual.Associations))
            batch.Add(more);
        foreach (var policy in actual.Policies.Except(desired.Policies))
            batch.Delete(policy);
        return batch;
    }
}
