using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Routes;

/// <summary>The flags for the cluster's proxies and their certificate authority. A flag that is absent changes nothing.</summary>
internal sealed class ProxyFlags
{
    private const string Off = "none";

    private readonly Option<string?> directory = Flags.Text(
        "--acme-directory", "Get HTTPS certificates for routes from this ACME certificate authority, and accept its terms of service "
            + $"(URL, letsencrypt, letsencrypt-staging, {Off})", "url");
    private readonly Option<string?> email = Flags.Text(
        "--acme-email", $"Contact email address for the certificate authority, or {Off}", "address");
    private readonly Option<string?> roots = Flags.Text(
        "--acme-ca", $"Root certificates (PEM) to trust when connecting to the certificate authority ({Off}: use the host's)", "file");
    private readonly Option<string?> hook = Flags.Text(
        "--acme-dns-hook", $"Program in the managers' hooks folder that sets DNS records, or {Off}", "name");
    private readonly Option<string?> provider = Flags.Text(
        "--acme-dns", $"DNS provider at which to set records: its name in lexicon (such as cloudflare), rfc2136, or {Off}", "provider");
    private readonly Option<string?> login = Flags.Text(
        "--acme-dns-env", $"Secret with the DNS provider's credentials, as NAME=VALUE lines, or {Off}", "secret");
    private readonly Option<string?> image = Flags.Text(
        "--acme-dns-image", $"Run lexicon from this image instead of the managers' own copy, or {Off}", "image");
    private readonly Option<string?> records = Flags.Text(
        "--dns-records",
        "Manage the routes' A and AAAA records at the DNS provider (on, off, or adopt to also take over existing records)", "mode");
    private readonly Option<string?> binding = Flags.Text(
        "--acme-eab", $"External account binding: the key identifier, and the secret with the HMAC key; or {Off}", "kid:secret");
    private readonly Option<int?> httpPort = Flags.Integer("--proxy-http-port", "HTTP port of the reverse proxy (default 80)", "port");
    private readonly Option<int?> httpsPort = Flags.Integer("--proxy-https-port", "HTTPS port of the reverse proxy (default 443)", "port");
    private readonly Option<string?> nodeLabel = Flags.Text(
        "--proxy-node-label", $"Run the proxy only on nodes with this label ({Off}: on all nodes)", "key[=value]");
    private readonly Option<string[]> trusted = Flags.List(
        "--proxy-trusted", $"Addresses of load balancers whose X-Forwarded-* headers are trusted, or {Off}", "cidr");
    private readonly Option<string[]> protocolFrom = Flags.List(
        "--proxy-protocol-from", $"Addresses of load balancers that send the PROXY protocol, or {Off}", "cidr");
    private readonly Option<bool?> traefik = new("--traefik-labels")
    {
        Description = "Create routes from the services' Traefik labels (true|false)", Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string?> fallback = new("--proxy-default-certificate")
    {
        Description =
            $"Default certificate, for clients that request no known host name: a secret with chain and key, {ProxyConfig.SelfSigned} "
            + $"(default), or {Off}",
        Arity = ArgumentArity.ZeroOrOne, HelpName = "secret",
    };
    private readonly Option<string?> accessLog = new("--proxy-access-log")
    {
        Description = "Append requests to log/proxy/access.log in each node's data root (true|false)", Arity = ArgumentArity.ZeroOrOne,
        HelpName = "bool",
    };
    private readonly Option<string?> dashboard = Flags.Text(
        "--dashboard", $"Serve the web dashboard at this host name or IP address, or {Off}. Users log in with their tokens", "host");
    private readonly TraefikFlags traefikFlags = new();

    internal IEnumerable<Option> All => [.. ForAcme, .. ForProxy];

    /// <summary>Those that need no secret, so that a new cluster can have them.</summary>
    internal IEnumerable<Option> ForAuthority => [directory, email, roots, hook];

    private IEnumerable<Option> ForAcme => [.. ForAuthority, provider, login, image, records, binding];

    private IEnumerable<Option> ForProxy =>
        [httpPort, httpsPort, nodeLabel, trusted, protocolFrom, fallback, accessLog, dashboard, traefik, .. traefikFlags.All];

    internal SwarmSpec Apply(Invocation call, SwarmSpec spec) => spec with
    {
        Proxy = ForProxy.Any(call.Has) ? Proxy(call, spec.Proxy ?? new()) : spec.Proxy,
        Acme = ForAcme.Any(call.Has) ? Acme(call, spec.Acme) : spec.Acme,
    };

    /// <summary>Also names the labels that are not understood, when Traefik's labels have been switched on.</summary>
    internal async Task ReportAsync(Invocation call, CancellationToken stop)
    {
        if (!All.Any(call.Has))
            return;
        var spec = (await call.Client.GetAsync<Swarm>("/swarm", stop)).Spec;
        if ((call.Has(provider) || call.Has(records)) && spec.Acme?.DnsProvider is { } chosen && !DnsProviders.IsTested(chosen))
            await call.WarnAsync([DnsProviders.DescribeUntested(chosen)]);
        if (call.Get(dashboard) is not (null or "" or Off))
            await DescribeDashboardAsync(call, spec.Proxy!, stop);
        if (call.Has(traefik) || traefikFlags.All.Any(call.Has))
            await call.WarnAsync([.. traefikFlags.Warnings, .. await call.Client.LabelWarningsAsync(spec.Proxy, stop)]);
    }

    private static async Task DescribeDashboardAsync(Invocation call, ProxyConfig proxy, CancellationToken stop)
    {
        var route = (await call.Client.GetAsync<IReadOnlyList<RouteOverview>>("/orch/routes", stop))
            .First(one => one.Route is { Path: null, Port: null } && one.Route.Host == proxy.Dashboard);
        await call.WarnAsync([$"The dashboard is at {route.Url}", .. route.Problems.Select(line => $"WARNING: {line}")]);
    }

    private string? ReadRecords(Invocation call) => call.Get(records) == "off" ? "" : Change(call.Get(records));

    private bool? ReadAccessLog(Invocation call) => !call.Has(accessLog) ? null : call.Get(accessLog) switch
    {
        null or "true" or "on" => true,
        "false" or "off" or Off => false,
        _ => throw new CommandException($"{accessLog.Name} takes true or false: the file is log/proxy/access.log in each node's data root"),
    };

    private ProxyConfig Proxy(Invocation call, ProxyConfig old) => new()
    {
        HttpPort = call.Get(httpPort) ?? old.HttpPort,
        HttpsPort = call.Get(httpsPort) ?? old.HttpsPort,
        NodeLabel = Text(call, nodeLabel, old.NodeLabel),
        TrustedProxies = Addresses(call, trusted, old.TrustedProxies),
        ProxyProtocolFrom = Addresses(call, protocolFrom, old.ProxyProtocolFrom),
        TraefikLabels = call.Has(traefik) ? call.Get(traefik) ?? true : old.TraefikLabels,
        Traefik = traefikFlags.Read(call, old.Traefik),
        DefaultCertificate = call.Has(fallback) ? Change(call.Get(fallback) ?? ProxyConfig.SelfSigned) : null,
        AccessLog = ReadAccessLog(call),
        Dashboard = call.Get(dashboard) is { } host and not Off ? NormalizeHost(host) : Change(call.Get(dashboard)),
    };

    private static string NormalizeHost(string host) =>
        HostNames.Normalize(host) ?? (AddressText.TryRead(host, out var address) ? address.ToString() : host);

    private AcmeConfig? Acme(Invocation call, AcmeConfig? old)
    {
        var url = call.Get(directory) switch
        {
            null => old?.Directory
                ?? throw new CommandException($"{ForAcme.First(call.Has).Name} needs a certificate authority: add {directory.Name}"),
            "" => throw new CommandException($"{directory.Name} is empty: give a URL, letsencrypt, or {Off} to stop ordering certificates"),
            "letsencrypt" => "https://acme-v02.api.letsencrypt.org/directory",
            "letsencrypt-staging" => "https://acme-staging-v02.api.letsencrypt.org/directory",
            var given => given,
        };
        if (url == Off)
        {
            if (ForAcme.Count(call.Has) > 1)
                throw new CommandException($"{directory.Name} {Off} conflicts with the other --acme-* options");
            return old is null ? null : new(); // an empty directory removes the authority; no settings at all would keep it
        }

        var (keyId, key) = call.Get(binding) switch
        {
            null => ((string?)null, (string?)null),
            Off => ("", ""),
            var text when text.LastIndexOf(':') is > 0 and var colon && colon < text.Length - 1 => (text[..colon], text[(colon + 1)..]),
            _ => throw new CommandException($"{binding.Name} takes KID:SECRET, where SECRET is the name of a secret with the HMAC key"),
        };

        // The roots belong to one authority, so another authority does not inherit them.
        return new()
        {
            Directory = url,
            Email = Text(call, email, old?.Email),
            TrustedRoots = call.Get(roots) switch
            {
                null => url == old?.Directory ? old.TrustedRoots : null,
                Off => null,
                var file => InputFile.ReadText(Path.GetFullPath(file, call.Shell.Folder)),
            },
            DnsHook = Text(call, hook, call.Get(provider) is null or Off ? old?.DnsHook : null),
            DnsProvider = Change(call.Get(provider)),
            DnsEnv = Change(call.Get(login)),
            DnsImage = Change(call.Get(image)),
            DnsRecords = ReadRecords(call),
            EabKeyId = keyId,
            EabKey = key,
        };
    }

    /// <summary>For the settings that the manager keeps if they are null, and removes if they are empty.</summary>
    private static string? Change(string? given) => given == Off ? "" : given;

    private static string? Text(Invocation call, Option<string?> option, string? old) =>
        call.Get(option) == Off ? null : call.Get(option) ?? old;

    private static IReadOnlyList<string> Addresses(Invocation call, Option<string[]> option, IReadOnlyList<string> old) =>
        !call.Has(option) ? old : call.Get(option) is [Off] ? [] : [.. call.Get(option)!.SelectMany(RouteOptions.Split)];
}
