using Microsoft.AspNetCore.Http;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Users;

/// <summary>
/// Keeps deployers to the containers of their own tasks, and their builds to their nodes. It wraps the routes after
/// <see cref="ApiForwarder"/>, so it decides before a call is passed on: the other node knows no users, and trusts the manager.
/// </summary>
internal sealed class ContainerGuard(ISwarmNode node)
{
    /// <summary>The execs that deployers have created. Another one in the same container may be an admin's, and privileged.</summary>
    private readonly ExecNodeCache execs = new();

    internal void Wrap(ApiRouter router)
    {
        foreach (var route in ApiForwardingRoutes.Containers)
        {
            var enters = router.PermissionOf(route.Method, route.Template) != Permission.ReadStack;
            router.Around(route.Method, route.Template, inner => request => ContainerAsync(request, inner, route, enters));
        }

        foreach (var template in (ReadOnlySpan<string>)["/build", "/orch/build"])
        {
            router.Around("POST", template, inner => request =>
            {
                if (request.Deployer is { } deployer)
                    UserAccess.DemandBuild(node.Manager ?? throw new ApiException(503, node.NoManagerReason), deployer.Spec);
                return inner(request);
            });
        }

        foreach (var route in ApiForwardingRoutes.Execs)
        {
            router.Around(route.Method, route.Template, inner => request =>
                request.Deployer is { } deployer && execs.Find(Key(deployer, request.Argument("id"))) is null
                    ? throw new ApiException(404, $"No such exec instance: {request.Argument("id")}")
                    : inner(request));
        }
    }

    /// <summary>With the version, so that an exec does not outlast the rights with which it was created.</summary>
    private static string Key(ApiUser deployer, string exec) => FormattableString.Invariant(
        $"{deployer.User.Id}/{deployer.User.Version.Index}/{exec}");

    private Task ContainerAsync(ApiRequest request, ApiHandler inner, ApiForwardingRoute route, bool enters)
    {
        if (request.Deployer is not { } deployer)
            return WithoutDetailsAsync(request, inner);
        var manager = node.Manager ?? throw new ApiException(503, node.NoManagerReason);
        var naming = route.ShowsTasks ? TaskNaming.NotByTaskId : TaskNaming.Any;
        var (state, reference) = (manager.Cluster.Current, request.Argument("id"));
        if (UserAccess.FindViewedContainer(state, deployer, reference, naming) is { } viewed)
            return WithoutDetailsAsync(request.With("id", viewed), inner);
        deployer.EndViewing();
        var own = request.With("id", UserAccess.FindContainer(state, deployer.Spec, reference, naming, enters));
        return route.MakesExec ? CreateExecAsync(own, inner, deployer, manager.Self) : WithoutDetailsAsync(own, inner);
    }

    private static Task WithoutDetailsAsync(ApiRequest request, ApiHandler inner) => request.IsRedacted && request.Flag("details")
        ? throw new ApiException(403, "a viewer gets no details of a log, because they may hold the values of variables")
        : inner(request);

    /// <summary>The body is written again from what was checked, so the node that runs the exec cannot read it differently.</summary>
    private async Task CreateExecAsync(ApiRequest request, ApiHandler inner, ApiUser deployer, NodeId self)
    {
        var (http, wanted) = (request.Http, await request.BodyAsync<ExecCreateRequest>());
        if (wanted.Privileged)
            ApiUser.Demand(UserGrants.Refuse(deployer.Spec, "a privileged exec", UserGrants.Privileged));
        using var body = new MemoryStream(ModelJson.Write(wanted));
        using var response = new MemoryStream();
        var client = http.Response.Body;
        (http.Request.Body, http.Request.ContentLength, http.Response.Body) = (body, body.Length, response);
        try
        {
            await inner(request);
        }
        finally
        {
            http.Response.Body = client;
        }

        if (http.Response.StatusCode == StatusCodes.Status201Created)
            execs.Add(Key(deployer, ModelJson.Read<IdReply>(response.ToArray()).Id), self);
        await client.WriteAsync(response.ToArray(), request.Stop);
    }
}
