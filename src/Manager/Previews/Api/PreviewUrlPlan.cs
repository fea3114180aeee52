using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Routes.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Manager.Previews.Api;

/// <summary>Chooses the one URL of a preview: that of the route which is most like a home page.</summary>
internal static class PreviewUrlPlan
{
    /// <summary>Null for another stack, and without a route.</summary>
    /// <remarks>It reads the request's specs, because a service that waits for its migration has no routes yet.</remarks>
    internal static string? Choose(ClusterState state, DeployStack deploy)
    {
        if (!StackLifetime.IsPreview(state, deploy.Name))
            return null;
        var config = state.RouteIndex.Config;
        var skipped = state.ServiceIndex.InStack(deploy.Name).Select(service => service.Spec)
            .Where(spec => deploy.Skipped.Contains(spec.Name));

        // A route also counts as withheld if another service defines its middleware, because that is not looked up here.
        var routes = deploy.Spec.Services.Concat(skipped).Select(spec => RouteLabels.Effective(spec, config))
            .SelectMany(found => found.Routes.Concat(found.Withheld)).Where(route => !HostNames.IsWildcard(route.Host) && !route.IsTcp());
        var best = routes.OrderBy(route => route.Redirect is null ? 0 : 1).ThenBy(route => route.Path?.Length ?? 0)
            .ThenBy(route => route.Host.Length).FirstOrDefault();
        return best is null ? null : RouteOverviews.Url(config, best);
    }
}
