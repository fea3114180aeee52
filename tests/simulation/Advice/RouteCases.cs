using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;
using static Orchestrator.Tests.Simulation.Advice.AdviceCase;
using static Orchestrator.Tests.Simulation.Advice.AdviceLab;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Routes that are not served, or lack a certificate.</summary>
internal static class RouteCases
{
    private const string Plain = "host: shop.example, tls: false";

    internal static IEnumerable<AdviceCase> All =>
    [
        Shows(RouteWithoutUsers, "no line of the form", lab => GuardAsync(lab, "nobody")),
        Shows(RouteUserLockedOut, "eve", lab => GuardAsync(lab, "ann:{SHA}qUqP5cyxm6YcTAhz05Hph5gvu9M=\neve:plain")),
        Shows(RouteWithheld, "not understood", LabelAsync),
        Shows(RouteLabelIgnored, "unknown", LabelAsync),
        Shows(RouteWithoutAuthService, "matches no service", lab => AuthenticateAsync(lab, "service rm app_auth")),
        Shows(RouteUnreachable, "0 replicas", lab => AuthenticateAsync(lab, "service scale --detach app_auth=0")),
        Shows(RoutePortUnknown, "no TCP port", lab => RouteAsync(lab, Plain)),
        Shows(RoutePortClosed, "81/tcp", lab =>
        {
            lab.Cluster.TaskFault = _ =>
                new() { State = TaskState.Running, PortMismatch = new() { Closed = ["80/tcp"], Open = ["81/tcp"] } };
            return RouteAsync(lab, $"{Plain}, port: 80");
        }),
        Shows(RouteWithoutProxy, "no node runs a proxy", async lab =>
        {
            await RouteAsync(lab, $"{Plain}, port: 80");
            await lab.RunAsync("swarm update --proxy-node-label edge");
        }),
        Ends(RouteInMaintenance, async lab =>
        {
            await RouteAsync(lab, $"{Plain}, port: 80");
            await lab.RunAsync("stack maintenance on app");
        }),
        Shows(CertificateMissing, "no certificate authority", lab => RouteAsync(lab, "host: shop.example.com, port: 80")),
        Shows(CertificateNotRenewed, "expires", CertifyAsync),
        Shows(CertificateExpired, "expired", async lab =>
        {
            await CertifyAsync(lab);
            lab.Cluster.Leader.Now += TimeSpan.FromDays(3);
        }),
    ];

    private static Task RouteAsync(AdviceLab lab, string route, string rest = "") =>
        lab.DeployWebAsync($"x-orch: {{routes: [{{{route}}}]}}", rest);

    private static async Task GuardAsync(AdviceLab lab, string users)
    {
        await lab.CreateSecretAsync("users", users);
        await RouteAsync(lab, $"{Plain}, port: 80, basic_auth: users", "secrets: {users: {external: true}}");
    }

    private static async Task LabelAsync(AdviceLab lab)
    {
        await lab.RunAsync("swarm update --traefik-labels=true");
        await lab.DeployWebAsync(
            "deploy: {labels: [traefik.enable=true, 'traefik.http.routers.web.rule=Host(`shop.example`)', "
            + "traefik.http.routers.web.middlewares=unknown, traefik.http.services.web.loadbalancer.server.port=80]}");
    }

    private static async Task AuthenticateAsync(AdviceLab lab, string change)
    {
        const string Route = $"{Plain}, port: 80, forward_auth: {{service: auth, port: 80}}";
        await lab.DeployAsync($"auth: {{{Sleeper}}}, web: {{{Sleeper}, x-orch: {{routes: [{{{Route}}}]}}}}");
        await lab.RunAsync(change);
    }

    /// <summary>The certificate ends in two days.</summary>
    private static async Task CertifyAsync(AdviceLab lab)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=shop.example", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("shop.example");
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(lab.Now.AddDays(-88), lab.Now.AddDays(2));
        await lab.CreateSecretAsync("chain", $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        await RouteAsync(lab, "host: shop.example, port: 80, certificate: chain", "secrets: {chain: {external: true}}");
    }
}
