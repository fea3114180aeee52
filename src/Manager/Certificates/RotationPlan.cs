using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Certificates;

/// <summary>The progress of a CA rotation.</summary>
/// <param name="Waiting">Nodes that have not confirmed a certificate from the next root, including nodes that are down.</param>
internal sealed record RotationPlan(ImmutableArray<NodeId> Waiting)
{
    /// <summary>Null when no rotation is under way.</summary>
    internal static RotationPlan? Build(ClusterState state)
    {
        if (state.Security is not { Rotation: not null } security)
            return null;
        var desired = security.Desired();
        return new([.. state.Nodes.Values.Where(n => !Has(n, desired)).Select(n => n.Id)]);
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
