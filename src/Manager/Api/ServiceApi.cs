using System.Security.Cryptography;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Routes.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Users.Changes;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Api;

/// <summary><c>/services</c>: creates, lists, updates and removes the cluster's services.</summary>
internal sealed class ServiceApi(ClusterAccess access, PinImage pin)
{
    internal static readonly string[] KnownFilters = ["id", "label", "mode", "name", "runtime"];

    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/services", Permission.ReadStack, ListAsync);
        router.Map("POST", "/services/create", Permission.Deploy, CreateAsync);
        router.Map("GET", "/services/{id}", Permission.ReadStack, InspectAsync);
        router.Map("DELETE", "/services/{id}", Permission.Deploy, RemoveAsync);
        router.Map("POST", "/services/{id}/update", Permission.Deploy, UpdateAsync);
        router.Map("POST", "/orch/services/{id}/run", Permission.Deploy, RunAsync);
        router.Map("POST", "/orch/services/{id}/cancel", Permission.Deploy, CancelAsync);
        router.Map("POST", "/orch/services/{id}/pause", Permission.Deploy, request => ControlAsync(request, UpdateAction.Pause));
        router.Map("POST", "/orch/services/{id}/resume", Permission.Deploy, request => ControlAsync(request, UpdateAction.Resume));
        router.Map("POST", "/orch/services/{id}/promote", Permission.Deploy, request => ControlAsync(request, UpdateAction.Promote));
    }

    /// <exception cref="ApiException">A filter has an unknown value.</exception>
    internal static IEnumerable<Service> Filter(ClusterState state, ApiFilters filters)
    {
        filters.Check("mode", "replicated", "global", "replicated-job", "global-job");
        filters.Check("runtime", "container", "plugin");
        var candidates = filters.Has("id") ? filters["id"].SelectMany(id => ClusterLookup.ServicesWithIdPrefix(state, id))
            : filters.Has("name") ? filters["name"].SelectMany(state.ServiceIndex.WithNamePrefix)
            : null;
        return (candidates?.DistinctBy(s => s.Id).OrderBy(s => s.Id) ?? state.Services.Values).Where(s => Matches(s, filters));
    }

    internal static bool Matches(Service service, ApiFilters filters) => !service.PendingDelete
        && filters.Prefix("id", service.Id.Value)
        && filters.Prefix("name", service.Spec.Name)
        && filters.Labels("label", service.Spec.Labels)
        && filters.Any("mode", mode => mode == ModeName(service.Spec.Mode))
        && filters.Any("runtime", runtime => runtime == "container");

    internal static string ModeName(ServiceMode mode) => mode switch
    {
        { Global: not null } => "global",
        { ReplicatedJob: not null } => "replicated-job",
        { GlobalJob: not null } => "global-job",
        _ => "replicated",
    };

    /// <summary>The service without the digests that managers found: some clients compare the spec with the one that they sent.</summary>
    private static Service AsSent(Service service)
    {
        return service with { Spec = Without(service.Spec), PreviousSpec = service.PreviousSpec is { } old ? Without(old) : null };

        static ServiceSpec Without(ServiceSpec spec) =>
            spec.TaskTemplate.ImageDigest is null ? spec : spec with { TaskTemplate = spec.TaskTemplate with { ImageDigest = null } };
    }

    private Task ListAsync(ApiRequest request)
    {
        var state = access.StateFor(request);
        var found = Filter(state, request.Filters(KnownFilters)).Select(AsSent);
        if (!request.Flag("status"))
            return request.ReplyListAsync(found);
        var (services, statuses) = (found.ToList(), new ServiceStatuses(state));
        var verdicts = access.Manager.Problems.Judge(services.Select(s => s.Id), scope: null);
        return request.ReplyListAsync(services.Select(s => s with
        {
            ServiceStatus = statuses.For(s) with { Verdict = ProblemApi.Shown(verdicts.GetValueOrDefault(s.Id), request) },
        }));
    }

    private Task InspectAsync(ApiRequest request)
    {
        var service = AsSent(ClusterLookup.Service(access.StateFor(request), request.Argument("id")));
        var spec = request.Flag("insertDefaults") ? SafeUpdateRules.WithDefaults(access.State, service) : service.Spec;
        return request.ReplyAsync(service with { Spec = spec });
    }

    private async Task CreateAsync(ApiRequest request)
    {
        _ = access.Manager; // a missing manager is reported before any problem of the body
        var spec = ReadinessLabels.CopyToTemplate(await request.BodyAsync<ServiceSpec>());
        if (spec.Name.Length == 0)
            spec = spec with { Name = FreeName(access.State) };
        var id = new ServiceId(ClusterAccess.NewId());
        spec = UserConstraints.AddTo(OmittedSettings.Merge(access.State, spec, stored: null).Value, request.Deployer?.Spec);
        var (credentials, ofLogin) = Credentials(request, spec);
        var unpinned = new CreateService(id, spec) { At = access.Now, Registry = credentials };
        var (create, ofTags) = await CreateResolver(request).ResolveAsync(unpinned, request.Stop);
        var (reply, ofChange) = await ProposeAsync(request, create, create.Spec);
        List<string> warnings = [.. Warnings(spec), .. ofLogin, .. ofTags, .. ofChange, .. reply.Warnings];
        await request.ReplyAsync(new ServiceCreateReply { Id = id, Warnings = warnings, Plan = reply.Plan }, 201);
    }

    /// <summary>For a service that was given no name, as Docker does it.</summary>
    private static string FreeName(ClusterState state) =>
        NamePlan.Generate(() => RandomNumberGenerator.GetInt32(int.MaxValue), name => state.ServiceIndex.Named(name) is null);

    private async Task UpdateAsync(ApiRequest request)
    {
        var service = ClusterLookup.Service(access.StateFor(request), request.Argument("id"));
        var version = request.Number("version");
        var rollback = request.Query("rollback") switch
        {
            null or "" or "none" => false,
            "previous" => true,
            var other => throw new ApiException(400, $"query parameter 'rollback' must be 'previous', not '{other}'"),
        };
        var isFromPrevious = request.Query("registryAuthFrom") switch
        {
            null or "" or "spec" => false,
            "previous-spec" => true,
            var other => throw new ApiException(
                400, $"query parameter 'registryAuthFrom' must be 'spec' or 'previous-spec', not '{other}'"),
        };
        var spec = ReadinessLabels.CopyToTemplate(await request.BodyAsync<ServiceSpec>(), service.Spec);
        var login = access.State.RegistryLogins.GetValueOrDefault(service.Id);
        (spec, var ofSettings) = OmittedSettings.Merge(access.State, spec, OmittedSettings.AreKnownTo(request) ? null : service.Spec);
        List<string> warnings = [.. Warnings(spec), .. ofSettings];
        spec = HostGroupPlan.ReleaseReplicas(spec);
        if (service.AutoscaleStatus is not null && spec.Mode.Replicated != service.Spec.Mode.Replicated
            && AutoscaleOptions.Effective(spec with { Orch = spec.Orch ?? service.Spec.Orch }) is not null)
            warnings.Add($"service {service.Spec.Name} is autoscaled, so the number of replicas in its spec has no effect");
        var (credentials, ofLogin) = Credentials(request, spec);
        credentials ??= isFromPrevious ? login?.PreviousFor(spec.TaskTemplate)?.Credentials : null;
        var sent = new UpdateService(service.Id, version, spec, rollback) { At = access.Now, Registry = credentials };
        var (allowed, ofUser) = request.Deployer is { } user && !rollback
            ? new DeployerSpecPlan(access.State, user.Spec).Adjust(sent)
            : new(sent, []);
        var (update, ofTags) = await CreateResolver(request).ResolveAsync(allowed, request.Stop);
        var (reply, ofChange) = await ProposeAsync(request, update, update.Spec);
        warnings.AddRange([.. ofLogin, .. ofUser, .. ofTags, .. ofChange, .. reply.Warnings]);
        await request.ReplyAsync(rollback ? reply : reply with { Warnings = warnings });
    }

    private async Task<Warned<ServiceUpdateReply>> ProposeAsync(ApiRequest request, Command command, ServiceSpec spec)
    {
        var images = await OwnImages.FindAsync(access.State, request.Deployer?.Spec, [spec], pin, request.Stop);
        var planned = new PlannedRequest(access, request, command with { OwnImages = images });
        var (hasPulled, ofPulls) = command is UpdateService { Rollback: true }
            ? (false, [])
            : await new PullLogins(request).PullAsync(access, planned, [spec]);
        if (hasPulled)
            planned = new(access, request, command with { OwnImages = images, At = access.Now });
        var reply = await planned.ProposeServiceAsync();
        var ofRoutes = RouteWarnings.Find(access.State, [spec.Name]);
        return new(reply, [.. ofPulls, .. ofRoutes, .. await access.Manager.AwaitImageCopies([spec.Name], request.Stop)]);
    }

    private TagResolver CreateResolver(ApiRequest request) =>
        new(access.State, new PullLogins(request).AddTo(pin)) { Deployer = request.Deployer?.Spec };

    /// <summary>Names the placement preferences that the cluster accepts and ignores.</summary>
    private static List<string> Warnings(ServiceSpec spec) =>
        [.. (spec.TaskTemplate.Placement?.Preferences ?? []).Select(p => p.Spread?.Warning()).OfType<string>()];

    /// <summary>
    /// The request's credentials, bound to the image's registry. Null if it has none, or if they name another registry: the service then
    /// keeps its own.
    /// </summary>
    private static Warned<RegistryAuth?> Credentials(ApiRequest request, ServiceSpec spec)
    {
        if (request.RegistryCredentials() is not { IsEmpty: false } given)
            return new(null, []);
        var image = RegistryLogin.ImageOf(spec.TaskTemplate);
        if (given.IsFor(image) || RegistryNames.IsAlias(RegistryNames.Parse(given.ServerAddress), RegistryNames.Split(image).Registry))
            return new(given.BoundTo(image), []);
        return new(null, [$"the login is for {RegistryNames.Parse(given.ServerAddress)}, so it is not used for the image {image}"]);
    }

    private Task ControlAsync(ApiRequest request, UpdateAction action) =>
        ProposeAsync(request, id => new ControlUpdate(id, action) { At = access.Now });

    private Task CancelAsync(ApiRequest request) => ProposeAsync(request, id => new CancelRun(id) { At = access.Now });

    private async Task ProposeAsync(ApiRequest request, Func<ServiceId, Command> command)
    {
        var service = ClusterLookup.Service(access.StateFor(request), request.Argument("id"));
        await access.ProposeAsync(command(service.Id), request);
        await request.ReplyAsync(204);
    }

    private async Task RunAsync(ApiRequest request)
    {
        var job = ClusterLookup.Service(access.StateFor(request), request.Argument("id"));
        var outcome = await access.ProposeAsync(new RunJob(job.Id) { At = access.Now }, request);
        var run = access.State.Services.GetValueOrDefault(job.Id)?.ScheduleStatus?.Runs
            .FirstOrDefault(one => one.JobIteration?.Index == outcome.Index);
        await request.ReplyAsync(run ?? throw new ApiException(409, $"job {job.Spec.Name} was changed or removed during the request"), 201);
    }

    private async Task RemoveAsync(ApiRequest request)
    {
        var service = ClusterLookup.Service(access.StateFor(request), request.Argument("id"));
        var reply = await new PlannedRequest(access, request, new RemoveService(service.Id) { At = access.Now }).ProposeServiceAsync();

        // In Docker's API, the response has no body.
        await (request.Flag("plan") ? request.ReplyAsync(reply) : request.ReplyAsync(200));
    }
}
