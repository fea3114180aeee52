using System.Collections.Immutable;
using System.Net;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Worker.Network.Overlay;

/// <summary>
/// The IPsec associations and policies for other hosts. They are in the kernel and work while the daemon is down. Encrypted networks have
/// their tunnels on a UDP port of their own, for which the kernel requires encryption. Only the network thread uses this object.
/// </summary>
/// <param name="keyPath">The file with this host's key pair.</param>
/// <param name="published">Receives <see cref="PublicKey"/> whenever it changes.</param>
internal sealed class TunnelEncryption(string keyPath, TunnelPublicKey published, ILogger log) : IDisposable
{
    /// <summary>
    /// The maximum number of bytes that encryption adds to a packet: the ESP header, the initialisation vector, the padding and the tag
    /// (RFC 4106).
    /// </summary>
    internal const int Overhead = 38;

    private NetlinkSocket? ipsec;
    private TunnelIdentity? identity;
    private bool isTried;
    private string? unavailable;
    private string? damagedKey;

    /// <summary>The table that was applied last, by this daemon or an earlier one.</summary>
    private TunnelTable applied = TunnelTable.None;

    /// <summary>The IPsec state derived from <see cref="applied"/> with the present key pair; null: it has not been derived.</summary>
    private IpsecState? derived;

    /// <summary>Whether the kernel is known to have <see cref="derived"/>.</summary>
    private bool isVerified;

    /// <summary>The key that other hosts need; null: this kernel cannot encrypt.</summary>
    internal string? PublicKey => Open()?.PublicKey;

    /// <summary>Reports changes by other programs; null until IPsec is used.</summary>
    internal NetlinkMonitor? Monitor { get; private set; }

    /// <summary>Leaves out the networks whose packets this kernel cannot encrypt.</summary>
    internal TunnelTable Possible(TunnelTable table) =>
        table.IsEncrypted && PublicKey is null ? table with { Networks = [.. table.Networks.Where(n => !n.IsEncrypted)] } : table;

    /// <summary>The reason why the table's encrypted networks do not reach all other hosts; null if they do.</summary>
    internal string? Fault(TunnelTable table) => table.IsEncrypted && !table.Peers.IsEmpty && (unavailable ?? damagedKey) is { } reason
        ? $"containers on encrypted networks cannot reach other nodes: {reason}"
        : null;

    /// <summary>Takes over the table that an earlier daemon has applied.</summary>
    internal void Adopt(TunnelTable table) => applied = table;

    /// <summary>The next <see cref="Apply"/> reads what the kernel has, because another program may have changed it.</summary>
    internal void Invalidate() => isVerified = false;

    /// <summary>
    /// Connects to the hosts of the table and requires encryption, or ends both if the table has no encrypted network. Returns whether it
    /// has changed the kernel's state.
    /// </summary>
    internal bool Apply(TunnelTable table)
    {
        var isUnused = !table.IsEncrypted && (derived?.IsEmpty ?? !File.Exists(keyPath));
        if (isUnused || (isVerified && table.HasSameKeys(applied)) || Open() is not { } own)
            return false;
        // Releases before 0.11.0 deleted associations and kept the key pair.
        var mayBeSpent = derived is null && !own.IsNew;
        derived ??= own.IsNew ? IpsecState.None : Derive(own, applied);
        var actual = isVerified ? derived : Read(table, derived);
        isVerified = false;
        var desired = !derived.IsEmpty && table.HasSameKeys(applied) ? derived : Derive(own, table);
        if (IpsecState.NeedsNewKey(derived, actual, desired) || (mayBeSpent && actual.Associations.IsEmpty))
            desired = Derive(ReplaceKey(), table);
        var changes = IpsecState.Changes(actual, desired);
        ipsec!.Execute(changes, Errno.ENOENT, Errno.ESRCH);
        (applied, derived, isVerified) = (table, desired, true);
        return !changes.IsEmpty;
    }

    public void Dispose()
    {
        Monitor?.Dispose();
        ipsec?.Dispose();
        identity?.Dispose();
    }

    private TunnelIdentity ReplaceKey()
    {
        var next = TunnelIdentity.Create(keyPath);
        identity!.Dispose();
        (identity, derived) = (next, IpsecState.None);
        published.Value = next.PublicKey;
        return next;
    }

    /// <summary>Reads this instance's entries. Another instance on the host has other peers and another port.</summary>
    private IpsecState Read(TunnelTable table, IpsecState expected)
    {
        var peers = table.Peers.Concat(applied.Peers).ToHashSet();
        var associations = ipsec!.List(IpsecMessages.DumpAssociations, IpsecMessages.ReadAssociation)
            .Where(found => peers.Contains(found.Source) || peers.Contains(found.Destination))
            .Select(found =>
                found.Key.Length > 0 ? found : expected.Associations.FirstOrDefault(a => a with { Key = "" } == found) ?? found);
        var policies = ipsec.List(IpsecMessages.DumpPolicies, IpsecMessages.ReadPolicy)
            .Where(found => found.Port == table.EncryptedPort || found.Port == applied.EncryptedPort);
        return new([.. associations], [.. policies]);
    }

    private IpsecState Derive(TunnelIdentity own, TunnelTable table)
    {
        damagedKey = null;
        if (table is not { IsEncrypted: true, Local: { } local })
            return IpsecState.None;
        var associations = ImmutableHashSet.CreateBuilder<SecurityAssociation>();
        foreach (var peer in table.Keys)
        {
            try
            {
                associations.UnionWith(own.With(peer, local));
            }
            catch (FormatException wrong)
            {
                damagedKey = wrong.Message;
            }
        }

        // Other programs may send to the same port of other hosts. Here, the tunnels' socket has the port on every address.
        return new(
            associations.ToImmutable(),
            [new(table.EncryptedPort, IsOutbound: false), .. table.Peers.Select(peer => Outbound(table.EncryptedPort, local, peer))]);

        static SecurityPolicy Outbound(int port, IPAddress local, IPAddress peer) => new(port, IsOutbound: true, local, peer);
    }

    /// <summary>Tries once whether the kernel has IPsec with the cipher. The attempt loads its modules.</summary>
    private TunnelIdentity? Open()
    {
        if (isTried)
            return identity;
        isTried = true;
        try
        {
            ipsec = NetlinkSocket.Open(NetlinkFamily.Ipsec);
            var trial = new SecurityAssociation(IPAddress.Loopback, IPAddress.Loopback, 256, new string('0', 72));
            var batch = new NetlinkBatch();
            batch.Add(trial);
            batch.Delete(trial);
            ipsec.Execute(batch);
            Monitor = NetlinkMonitor.OpenIpsec(ipsec);
            identity = TunnelIdentity.Open(keyPath);
            published.Value = identity.PublicKey;
        }
        catch (IOException lacking) // from the kernel, or from the file with the keys
        {
            unavailable = lacking.Message;
            log.CannotEncrypt(lacking.Message);
        }

        return identity;
    }
}
