using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Certificates;

/// <summary>The progress of a CA rotation.</summary>
/// <param name="Waiting">Nodes that have not confirmed a certificate from the next root, including nodes that are down.</param>
/// <param name="Source">The state that it describes.</param>
internal sealed record RotationPlan(ImmutableSortedSet<NodeId> Waiting, ClusterState Source)
{
    /// <summary>Null when no rotation is under way.</summary>
    /// <param name="earlier">The plan of an earlier state. With it, only the nodes that have changed since are read.</param>
    internal static RotationPlan? Build(ClusterState state, RotationPlan? earlier = null)
    {
        if (state.Security is not { Rotation: not null } security)
            return null;
        var (waiting, source) = ReferenceEquals(earlier?.Source.Security, security) ? earlier! : new([], ClusterState.Empty);
        var desired = security.Desired();
        foreach (var (id, _, node) in state.Nodes.ChangesSince(source.Nodes))
            waiting = node is null || Has(node, desired) ? waiting.Remove(id) : waiting.Add(id);
        return new(waiting, state);
    }

    /// <summary>Makes the next root the only trusted one, with new join tokens: the old ones contain the digest of the old root.</summary>
    /// <param name="random">At least 34 random bytes.</param>
    internal static SetSecurity Finish(ClusterSecurity security, ReadOnlySpan<byte> random, DateTimeOffset now)
    {
        var rotation = security.Rotation ?? throw new ArgumentException("no rotation is under way", nameof(security));
        return new(security.Version.Index, security with
        {
            RootPem = rotation.NextPem,
            RootKeyPem = rotation.NextKeyPem,
            WorkerSecret = Shared.Security.JoinToken.NewSecret(random[..17]),
            ManagerSecret = Shared.Security.JoinToken.NewSecret(random.Slice(17, 17)),
            Rotation = null,
        }) { At = now };
    }

    private static bool Has(Node node, TlsInfo desired) =>
        node.Description?.TlsInfo is { } has && has.CertIssuerPublicKey == desired.CertIssuerPublicKey
            && has.CertIssuerSubject == desired.CertIssuerSubject;
}
