using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Doubles;

/// <summary>Builds the nodes, routed services and certificates for the tests of certificates.</summary>
internal static class Sites
{
    /// <summary>A node at <c>192.0.2.NUMBER</c>. The first one is the manager.</summary>
    internal static Node Node(int number) => new()
    {
        Id = new($"node-{number}"),
        Spec = new() { Role = number == 1 ? NodeRole.Manager : NodeRole.Worker },
        Status = new() { State = NodeState.Ready, Addr = $"192.0.2.{number}" },
        Description = new() { Hostname = $"host-{number}", Engine = new() { EngineVersion = Release.Version } },
    };

    internal static ServiceSpec Service(string name, params IEnumerable<HttpRoute> routes) => new()
    {
        Name = name,
        Mode = new() { Replicated = new() { Replicas = 1 } },
        TaskTemplate = new() { ContainerSpec = new() { Image = "web:1" } },
        Orch = new() { Routes = [.. routes] },
    };

    internal static IEnumerable<HttpRoute> Routes(params IEnumerable<string> hosts) => hosts.Select(host => new HttpRoute { Host = host });

    /// <param name="acme">Null: no authority.</param>
    internal static UpdateSwarm Configure(ClusterState state, AcmeConfig? acme, DateTimeOffset now) =>
        new(state.Swarm!.Version.Index, state.Swarm.Spec with { Acme = acme ?? new() }) { At = now };

    internal static CertificateOverview Overview(ClusterState state, string host, DateTimeOffset now) =>
        CertificateOverviews.Build(state, state.RouteIndex.OfHost(host).First(), now)!;

    /// <summary>A self-signed certificate in PEM.</summary>
    /// <param name="names">DNS names or addresses.</param>
    internal static string SelfSigned(AsymmetricAlgorithm key, DateTimeOffset start, DateTimeOffset end, params string[] names)
    {
        var request = key is RSA rsa
            ? new CertificateRequest("CN=test", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new CertificateRequest("CN=test", (ECDsa)key, HashAlgorithmName.SHA256);
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in names)
        {
            if (IPAddress.TryParse(name, out var address))
                alternatives.AddIpAddress(address);
            else
                alternatives.AddDnsName(name);
        }

        if (names.Length > 0)
            request.CertificateExtensions.Add(alternatives.Build());
        using var certificate = request.CreateSelfSigned(start, end);
        return certificate.ExportCertificatePem() + "\n";
    }

    /// <summary>The faults that a client finds in a PEM chain if it trusts only the root.</summary>
    internal static X509ChainStatusFlags Verify(string chainPem, string rootPem, DateTimeOffset now)
    {
        using var leaf = X509Certificate2.CreateFromPem(chainPem);
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationTime = now.UtcDateTime;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(rootPem);
        chain.ChainPolicy.ExtraStore.ImportFromPem(chainPem);
        chain.Build(leaf);
        return chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
    }
}

/// <summary>The certificates and challenges of a proxy, which gets them as differences.</summary>
internal sealed class CertificateTable
{
    private ClusterState? sent;

    /// <summary>The chains by host name.</summary>
    internal ConcurrentDictionary<string, string> Chains { get; } = new(StringComparer.Ordinal);

    /// <summary>The key authorizations by token.</summary>
    internal ConcurrentDictionary<string, string> Challenges { get; } = new(StringComparer.Ordinal);

    internal CertificateTable Follow(ClusterState state)
    {
        lock (Chains)
        {
            var (certificates, challenges) = CertificateFeedPlan.Plan(sent, state);
            sent = state;
            foreach (var (table, key, value) in certificates.Select(c => (Chains, c.Host, c.Chain))
                .Concat(challenges.Select(c => (Challenges, c.Token, c.KeyAuthorization))))
            {
                if (value is null)
                    Assert.True(table.TryRemove(key, out _), $"{key} is removed, but was never sent");
                else
                    table[key] = value;
            }
        }

        return this;
    }
}
