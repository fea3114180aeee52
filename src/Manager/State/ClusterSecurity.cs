using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Manager.State;

/// <summary>
/// The cluster's CA, join tokens and unlock key. They are replicated and part of snapshots, and are in no event or log text.
/// </summary>
public sealed record ClusterSecurity
{
    /// <summary>The index of the entry that wrote it last.</summary>
    public ObjectVersion Version { get => field ?? new(0); init; } = new(0);

    /// <summary>The cluster's root certificate. Join tokens contain its digest.</summary>
    public required string RootPem { get; init; }

    public required string RootKeyPem { get; init; }

    /// <summary>The secret part of the workers' token.</summary>
    public required string WorkerSecret { get; init; }

    /// <summary>The secret part of the managers' token.</summary>
    public required string ManagerSecret { get; init; }

    /// <summary>Set while the cluster changes to another root.</summary>
    public RootRotation? Rotation { get; init; }

    /// <summary>Opens the managers' journal keys while auto-lock is on; null while it is off.</summary>
    public byte[]? UnlockKey { get; init; }

    /// <summary>The roots that every node has to trust, as PEM. The one that issues certificates now comes first.</summary>
    public string TrustedRootsPem => Rotation is { } rotation ? rotation.NextPem + "\n" + RootPem + "\n" : RootPem + "\n";

    /// <summary>The secrets of a new cluster.</summary>
    /// <param name="random">At least 34 random bytes.</param>
    public static ClusterSecurity Begin(CertificateAuthority authority, ReadOnlySpan<byte> random) => new()
    {
        RootPem = authority.CertificatePem,
        RootKeyPem = authority.KeyPem,
        WorkerSecret = JoinToken.NewSecret(random[..17]),
        ManagerSecret = JoinToken.NewSecret(random.Slice(17, 17)),
    };

    /// <summary>The CA that issues certificates now. During a rotation it is the next root.</summary>
    public CertificateAuthority Authority() => Rotation is { } rotation
        ? CertificateAuthority.FromPem(rotation.NextPem, rotation.NextKeyPem)
        : CertificateAuthority.FromPem(RootPem, RootKeyPem);

    internal JoinToken Token(NodeRole role)
    {
        using var root = X509Certificate2.CreateFromPem(RootPem);
        return JoinToken.Create(root, role == NodeRole.Manager ? ManagerSecret : WorkerSecret);
    }

    /// <summary>The role that a token allows a node to join as; null if the token is not one of this cluster's.</summary>
    internal NodeRole? Admits(JoinToken token)
    {
        using var root = X509Certificate2.CreateFromPem(RootPem);
        if (token.RootDigest != JoinToken.Digest(root))
            return null;
        return token.HasSecret(ManagerSecret) ? NodeRole.Manager : token.HasSecret(WorkerSecret) ? NodeRole.Worker : null;
    }

    /// <summary>The CA that nodes should use, in Docker's format.</summary>
    internal TlsInfo Desired()
    {
        using var issuing = X509Certificate2.CreateFromPem(Rotation?.NextPem ?? RootPem);
        var issuer = CertificateIssuer.From(issuing);
        return new() { TrustRoot = TrustedRootsPem, CertIssuerSubject = issuer.Subject, CertIssuerPublicKey = issuer.PublicKey };
    }

    /// <summary>
    /// The swarm as every client sees it: with Docker's information on the CA, and with the settings in force. The join tokens are not part
    /// of it.
    /// </summary>
    public Swarm? Show(Swarm? swarm) => swarm is null ? null : swarm with
    {
        TlsInfo = Desired(),
        RootRotationInProgress = Rotation is not null,
        // A client that sent a former signing certificate back with the spec would ask for a rotation to it.
        Spec = swarm.Spec with { Dispatcher = swarm.Spec.Dispatcher.Shown(), CaConfig = swarm.Spec.CaConfig with { SigningCaCert = null } },
    };

    /// <summary>Without its secrets.</summary>
    public override string ToString() => Rotation is null ? "cluster security" : "cluster security, its root rotating";
}

/// <summary>The next root, while nodes change to certificates from it.</summary>
/// <param name="NextPem">The next root, self-signed. Nodes trust it in addition to the old one.</param>
/// <param name="CrossSignedPem">The next root signed by the old one, for nodes that trust only the old one yet.</param>
public sealed record RootRotation(string NextPem, string NextKeyPem, string CrossSignedPem)
{
    /// <summary>Without its key.</summary>
    public override string ToString() => "root rotation";
}
