using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes.Traefik;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Shared.Routes;

/// <summary>Checks the cluster's settings for its proxies and for their certificate authority.</summary>
public static class ProxyValidation
{
    public const int MaxRootsLength = 256 << 10;
    public const int MaxTraefikLength = 256 << 10;

    /// <param name="path">The place of <paramref name="spec"/> in the request, with a final dot.</param>
    internal static void Check(ProblemCollector found, SwarmSpec spec, string path)
    {
        var own = new ProblemCollector();
        if (spec.Proxy is { } proxy)
            Proxy(own, proxy);
        if (spec.Acme is { } acme)
            Acme(own, acme);
        found.Add(own.Problems.Select(problem => new Problem(path + problem.Where, ControlCharacters.Escape(problem.Message))));
    }

    private static void Proxy(ProblemCollector found, ProxyConfig proxy)
    {
        found.When(proxy.HttpPort is < 1 or > 65535, "Proxy.HttpPort", $"port {proxy.HttpPort} is outside 1-65535");
        found.When(proxy.HttpsPort is < 1 or > 65535, "Proxy.HttpsPort", $"port {proxy.HttpsPort} is outside 1-65535");
        found.When(proxy.ListPorts().Distinct().Count() == 1, "Proxy.HttpsPort", "HTTP and HTTPS need different ports");
        found.When(
            proxy.NodeLabel is { } label && (label is "" or ['=', ..] || label.Contains("==", StringComparison.Ordinal)
                || label.Length > RouteValidation.MaxTextLength || label.Any(ControlCharacters.Includes)),
            "Proxy.NodeLabel", $"'{proxy.NodeLabel}' is not a label of nodes: write KEY or KEY=VALUE");
        RouteValidation.Addresses(found, "Proxy.TrustedProxies", proxy.TrustedProxies);
        RouteValidation.Addresses(found, "Proxy.ProxyProtocolFrom", proxy.ProxyProtocolFrom);
        found.When(
            proxy.Dashboard is { Length: > 0 } host && !IsAddress(host)
                && !(HostNames.IsValid(host) && HostNames.AllowsTls(host) && !HostNames.IsWildcard(host)),
            "Proxy.Dashboard", $"'{proxy.Dashboard}' is not a host name in lower case, such as orch.shop.example, or an IP address");
        Secret(found, "Proxy.DefaultCertificate", proxy.DefaultCertificate);
        if (proxy.Traefik?.Options.Sum(option => (long)option.Key.Length + (option.Value?.Length ?? 0)) > MaxTraefikLength)
            found.Add("Proxy.Traefik", $"Traefik's options are longer than {MaxTraefikLength} characters");
        else if (proxy.Traefik is { } traefik)
            found.Add(traefik.Options.Keys.Where(key => !TraefikSetup.Reads(key)).Select(TraefikSetup.DescribeUnread));
    }

    /// <summary>In the form that browsers send.</summary>
    private static bool IsAddress(string host) => InetAddress.Parse(host) is { IsAny: false } address && address.ToString() == host;

    private static void Acme(ProblemCollector found, AcmeConfig acme)
    {
        if (acme.Directory.Length == 0)
        {
            found.When(acme != new AcmeConfig(), "Acme.Directory", "the settings for certificates need an authority: name its directory");
            return;
        }

        // RFC 8555, section 6.1. The URL is not repeated, because it may have a password.
        found.When(
            acme.Directory.Length > RouteValidation.MaxTextLength || !Uri.TryCreate(acme.Directory, UriKind.Absolute, out var url)
                || url is not { Scheme: "https", UserInfo: "" } || acme.Directory.Any(c => c is <= ' ' or > '~'),
            "Acme.Directory", "the directory must be a URL with https:// and without a user, such as https://ca.example/acme/directory");
        found.When(
            acme.Email is { } email && (email.Length > 254 || email.Split('@') is not [not "", not ""]
                || email.Any(c => c is <= ' ' or > '~' or ',' or '?' or ':' or '<' or '>')),
            "Acme.Email", $"'{acme.Email}' is not one e-mail address such as admin@shop.example");
        if (acme.TrustedRoots is { } roots && FindRootsMistake(roots) is { } mistake)
            found.Add("Acme.TrustedRoots", mistake);
        found.When(
            acme.DnsHook is { } hook && (hook.Length == 0 || !PayloadValidation.IsName(hook)), "Acme.DnsHook",
            $"'{acme.DnsHook}' is not the name of a program in the folder of hooks: use letters, digits, '.', '_' and '-', and no path");
        found.When(
            acme.DnsProvider is { } provider
                && (provider.Length > 64 || !provider.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9'))),
            "Acme.DnsProvider", $"'{acme.DnsProvider}' is not the name of a provider, such as cloudflare: \"lexicon --help\" lists them");
        found.When(
            acme is { DnsHook: not null, DnsProvider.Length: > 0 }, "Acme.DnsProvider", "name a DNS provider or a DNS hook, not both");
        found.When(
            acme.EabKeyId is { } id && (id.Length > RouteValidation.MaxTextLength || id.Any(c => c is <= ' ' or > '~')), "Acme.EabKeyId",
            "a key identifier is one word of printable ASCII characters");
        found.When(
            string.IsNullOrEmpty(acme.EabKeyId) != string.IsNullOrEmpty(acme.EabKey), "Acme.EabKey",
            "an external account binding needs a key identifier and the secret with its key");
        found.When(
            acme.DnsImage is { Length: > 0 } image && (image[0] == '-' || !ImageReference.TryParse(image, out _, out _)), "Acme.DnsImage",
            $"'{acme.DnsImage}' is not the name of an image");
        found.When(
            acme.DnsRecords is not (null or "" or AcmeConfig.KeepRecords or AcmeConfig.AdoptRecords), "Acme.DnsRecords",
            $"'{acme.DnsRecords}' is not on, adopt or off");
        Secret(found, "Acme.DnsEnv", acme.DnsEnv);
        Secret(found, "Acme.EabKey", acme.EabKey);
    }

    // The value is not repeated: it may be a key that was written in place of its secret's name.
    internal static void Secret(ProblemCollector found, string where, string? name) => found.When(
        name is { Length: > 0 } && !PayloadValidation.IsName(name), where, "this takes the name of a secret, not a file or its content");

    internal static string? FindRootsMistake(string pem)
    {
        if (pem.Length > MaxRootsLength)
            return $"the authority's roots are longer than {MaxRootsLength} characters";
        if (pem.Contains("PRIVATE KEY", StringComparison.Ordinal))
            return "the authority's roots contain a private key, and every client can read them: give only certificates";
        var roots = new X509Certificate2Collection();
        try
        {
            roots.ImportFromPem(pem);
            return roots.Count == 0 ? "the authority's roots contain no certificate in PEM form" : null;
        }
        catch (CryptographicException e)
        {
            return $"the authority's roots cannot be read: {e.Message}";
        }
        finally
        {
            foreach (var root in roots)
                root.Dispose();
        }
    }
}
