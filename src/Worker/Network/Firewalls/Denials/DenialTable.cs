using System.Collections.Immutable;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Firewalls.Denials;

/// <summary>
/// Keeps the <see cref="DenialRules"/> in step with the firewall. A firewall lacks its rules for a moment while it loads them, so a change
/// that has fewer denials is held until <see cref="Release"/>. Only the network thread uses this object.
/// </summary>
internal sealed class DenialTable(NetlinkSocket netfilter, LinkNames names)
{
    private ImmutableArray<DenialChain> latest = [];
    private ImmutableArray<string> named = [];
    private int holds;

    /// <summary>Identifies the contents of the tables; null: an earlier daemon may have left some.</summary>
    private string? written;

    /// <summary>The kernel lacks <see cref="InForce"/>.</summary>
    private bool isOutdated;

    internal ImmutableArray<DenialChain> InForce { get; private set; } = [];

    /// <summary>The number of the change that is held, if there is one.</summary>
    internal int? Hold { get; private set; }

    /// <summary>A failure to write the tables is left to <see cref="Reconcile"/>, so that it keeps no network from being made.</summary>
    /// <param name="bridges">Those whose names the user has chosen.</param>
    internal void Follow(Firewall firewall, ImmutableArray<string> bridges)
    {
        (latest, named) = (firewall.IsReloading ? InForce : DenialChain.OfInput(firewall), bridges);
        Hold = CountDenials(latest) < CountDenials(InForce) ? Hold ?? ++holds : null;
        if (!firewall.IsReloading || written is not null)
            Use(Hold is null ? latest : InForce);
    }

    /// <summary>Puts the change into force, if it is still held.</summary>
    internal void Release(int hold)
    {
        if (Hold != hold)
            return;
        Hold = null;
        Use(latest);
    }

    /// <summary>Writes the tables again after another program has changed them.</summary>
    internal void Restore()
    {
        if (written is not null)
            isOutdated = !TryWrite();
    }

    /// <summary>Tries a change again that has failed, and throws its error.</summary>
    internal void Reconcile()
    {
        foreach (var batch in isOutdated ? Batches() : [])
            netfilter.Execute(batch);
        isOutdated = false;
    }

    internal void Delete()
    {
        (latest, InForce, Hold, written, isOutdated) = ([], [], null, null, true);
        Reconcile();
    }

    private static int CountDenials(ImmutableArray<DenialChain> chains) =>
        chains.SelectMany(chain => chain.AllRules).Count(rule => rule.Verdict == NftVerdict.Drop);

    private void Use(ImmutableArray<DenialChain> chains)
    {
        var key = string.Join('\n', chains.Select(chain => $"{chain.Key} {string.Join(' ', named)}"));
        InForce = chains;
        if (key != written)
            isOutdated = !TryWrite();
        written = key;
    }

    private bool TryWrite() => Batches().ConvertAll(netfilter.TryExecute).TrueForAll(error => error is null);

    /// <summary>Leaves out a family without denials and without a table, so that a host without them has no transaction.</summary>
    private List<NetlinkBatch> Batches()
    {
        var present = NftDump.Tables(netfilter).Where(table => table.Name == names.DeniedTable).Select(table => table.Family).ToList();
        return
        [
            .. IpFamilies.Both.Where(family => present.Contains(family.ToNft()) || InForce.Any(chain => chain.Family == family))
                .Select(family => DenialRules.Rebuild(names, family, InForce, named)),
        ];
    }
}
