using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Refuses a change that would leave a route with a certificate from secrets that cannot be served.</summary>
/// <remarks>This is not part of Apply, because the managers' versions of OpenSSL may judge a certificate differently.</remarks>
internal static class RouteCertificateChecks
{
    internal static IEnumerable<Problem> Check(ClusterState state, Command command)
    {
        if (!Concerns(state, command))
            yield break;
        var after = CommandApplier.DryRun(state, command).State;
        var services = after.RouteIndex.ByService.ChangesSince(state.RouteIndex.ByService).Select(change => change.After)
            .Concat(after.Secrets.ChangesSince(state.Secrets)
                .SelectMany(change => after.RouteIndex.UsingSecret((change.After ?? change.Before)!.Spec.Name)));
        foreach (var service in services.Where(service => service is not null).DistinctBy(service => service!.Id))
        {
            foreach (var route in service!.Routes.Where(r => r.Certificate is not null).DistinctBy(r => (r.Host, r.Certificate, r.Key)))
            {
                // Apply reports a secret that is missing.
                if (after.SecretNamed(route.Certificate!) is null || after.SecretNamed(route.Key ?? route.Certificate!) is null
                    || SecretCertificate.Read(route, after.SecretData).Problem is not { } problem)
                    continue;
                var advice = command is ReplacePayload && route.Key is not null
                    ? ". To change both at once, deploy the stack or give the route two new secrets"
                    : "";
                yield return new(command is DeployStack ? $"services.{service.Name}" : "", $"route {route.Host}: {problem}{advice}");
            }
        }
    }

    private static bool Concerns(ClusterState state, Command command) => command switch
    {
        CreateService create => NamesCertificate(state, create.Spec),
        UpdateService { Rollback: false } update => NamesCertificate(state, update.Spec),
        DeployStack deploy => deploy.Spec.Services.Any(spec => NamesCertificate(state, spec))
            || deploy.Spec.Secrets.Any(secret => state.RouteIndex.UsingSecret(secret.Name).Any()),
        ReplacePayload replace => state.RouteIndex.UsingSecret(replace.ToPayload().Content.Name).Any(),
        _ => false,
    };

    private static bool NamesCertificate(ClusterState state, ServiceSpec spec) =>
        RouteLabels.Effective(spec, state.RouteIndex.Config).Routes.Any(route => route.Certificate is not null);
}
