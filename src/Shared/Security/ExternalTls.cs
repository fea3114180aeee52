using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Orchestrator.Shared.Security;

/// <summary>TLS to a server outside of the cluster, such as a registry.</summary>
/// <param name="Authorities">CAs that are trusted besides the system's.</param>
/// <param name="Clients">The certificate that identifies this host, with its key; empty: none.</param>
public sealed record ExternalTls(X509Certificate2Collection Authorities, X509Certificate2Collection Clients)
{
    /// <param name="verified">Whether the server's certificate is checked.</param>
    public SslClientAuthenticationOptions Options(bool verified)
    {
        var options = new SslClientAuthenticationOptions { ClientCertificates = Clients };
        if (Clients.Count > 0)
            options.LocalCertificateSelectionCallback = (_, _, _, _, _) => Clients[0];
        options.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            !verified || errors == SslPolicyErrors.None
                || (errors == SslPolicyErrors.RemoteCertificateChainErrors && IsOfOwn(certificate, chain));
        return options;
    }

    private bool IsOfOwn(X509Certificate? certificate, X509Chain? sent)
    {
        if (Authorities.Count == 0 || certificate is not X509Certificate2 leaf)
            return false;
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.ApplicationPolicy.Add(CertificateUsage.Server);
        chain.ChainPolicy.CustomTrustStore.AddRange(Authorities);
        foreach (var between in sent?.ChainElements ?? Enumerable.Empty<X509ChainElement>())
            chain.ChainPolicy.ExtraStore.Add(between.Certificate);
        return chain.Build(leaf);
    }
}
