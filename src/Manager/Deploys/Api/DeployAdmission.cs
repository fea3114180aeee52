using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Previews.Api;
using Orchestrator.Manager.ProjectFiles.Api;
using Orchestrator.Manager.ProjectFiles.Changes;
using Orchestrator.Manager.ProjectFiles.Resolution;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.Users.Changes;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>The command that a request asks for, with its plan. Nothing has changed yet.</summary>
internal sealed record AdmittedDeploy(DeployStack Command, PlannedRequest Planned, IReadOnlyList<string> Warnings);

/// <summary>The manager's side of every deploy and of its dry run, up to the plan. Each stage returns its value and its warnings.</summary>
internal sealed class DeployAdmission(ClusterAccess access, ApiRequest request, LocalNetworkAdoption adoption, PinImage pin)
{
    private readonly string name = StackApi.Name(request);

    /// <summary>All stages that make the command read this state, also after they have waited for a node or a registry.</summary>
    private readonly ClusterState state = access.State;

    /// <exception cref="ApiException">A stage has refused the deploy.</exception>
    internal async Task<AdmittedDeploy> RunAsync(StackSpec sent)
    {
        // A forgotten --expire comes first: the later stages would advise grants for what a preview drops.
        if (request.Deployer is { } deployer && sent.ExpireAfter is null)
            ApiUser.Demand(LifetimeRights.RefuseOrdinary(state, deployer.Spec, name));

        // The spec: its networks, its mounts, and what it keeps of the deployed stack.
        var (adopted, ofNetworks) = request.Deployer is null ? await adoption.AddAsync(state, sent, request.Stop) : new(sent, []);
        var (mounts, ofMounts) = await ResolveMountsAsync(adopted);
        var (merged, ofMerge) = MergeWithDeployed(mounts?.Spec ?? adopted);

        // The command: what the cluster and the user allow, its images, and the data of its new volumes.
        var (allowed, ofLimits) = await ApplyLimitsAsync(CreateCommand(merged, adopted));
        var (pinned, ofImages) = await PinImagesAsync(allowed);
        var labelled = ReleaseLabelPlan.AddToChanged(state, ImpliedSettingsPlan.KeepTasks(state, pinned));
        var (filled, ofBackups) = await new DataFromRequest(access, request).AddAsync(labelled);

        // The plan: a dry run of the command on this manager's newest state.
        var planned = new PlannedRequest(access, request, filled) { Mounts = mounts };
        return new(filled, planned, [.. ofNetworks, .. ofMounts, .. ofMerge, .. ofLimits, .. ofImages, .. ofBackups]);
    }

    /// <summary>A client also asks for this stage alone, to learn which files it has to upload.</summary>
    internal static async Task<MountResolution> ResolveAsync(ClusterAccess access, ApiRequest request, StackSpec spec, ClusterState state)
    {
        var stack = StackApi.Name(request);
        if (MountResolver.Check(spec) is [_, ..] problems)
            throw ClusterAccess.Refused(new(RefusalKind.Invalid, problems));
        var tools = new SocketToolPlan(state, stack, request.Deployer?.Spec);
        var groups = new HostGroupPlan(state, stack, spec.Paths ?? new(), access.Manager.Self, tools)
        {
            Deployer = request.Deployer?.Spec,
        };
        var resolver = new MountResolver(stack, spec, StackPathAccess.ListMounts(state, stack)) { PlanHostGroups = groups.Plan };
        return resolver.Resolve(resolver.Query is { } query ? await StackPathAccess.AskAsync(access, request, stack, query) : []);
    }

    /// <summary>Gives each service the credentials for its own image's registry and no others.</summary>
    private static Dictionary<string, RegistryAuth> Credentials(ApiRequest request, StackSpec spec)
    {
        var all = request.AllRegistryCredentials();
        var own = new Dictionary<string, RegistryAuth>(StringComparer.Ordinal);
        foreach (var service in spec.Services)
        {
            var image = RegistryLogin.ImageOf(service.TaskTemplate);
            if (all.TryGetValue(RegistryNames.Split(image).Registry, out var credentials) && !credentials.IsEmpty)
                own[service.Name] = credentials.BoundTo(image);
        }

        return own;
    }

    /// <returns>Null for a client that has resolved its mounts itself.</returns>
    private async Task<Warned<MountResolution?>> ResolveMountsAsync(StackSpec spec)
    {
        if (spec.Paths is null)
            return new(null, []);
        var mounts = await ResolveAsync(access, request, spec, state);
        if (mounts.DryRun.Problems is [_, ..] problems)
            throw ClusterAccess.Refused(new(RefusalKind.Invalid, [.. problems.Select(problem => new Problem("", problem))]));
        return new(mounts, [.. mounts.Warnings, .. MountRecordPlan.WarnOfOtherStacks(state, name, mounts, request.Deployer?.Spec)]);
    }

    private Warned<StackSpec> MergeWithDeployed(StackSpec spec)
    {
        var ofRanges = spec.Networks.SelectMany(network => HostRanges.Warn(state, network));
        var services = spec.Services.Select(s => ReleaseLabelPlan.KeepStored(state, s))
            .Select(s => OmittedSettings.Merge(state, ReadinessLabels.CopyToTemplate(s), stored: null).Value);

        // Only a client that knows the setting removes it.
        var isProtected = spec.IsProtected ?? (!request.Flag("plan") && LossPlan.IsProtected(state, name));
        spec = spec with
        {
            Services = [.. services], Commit = spec.Commit?.WithSubject(spec.Commit.Subject), IsProtected = isProtected ? true : null,
        };
        var (reused, ofImages) = ImageReusePlan.Plan(state, name, spec);
        return new(reused, [.. ofRanges, .. ofImages]);
    }

    /// <param name="stated">The spec with the mounts of the file.</param>
    private DeployStack CreateCommand(StackSpec spec, StackSpec stated) => new(
        name,
        spec,
        [.. spec.Networks.Select(_ => new NetworkId(ClusterAccess.NewId()))],
        [.. spec.Services.Select(_ => new ServiceId(ClusterAccess.NewId()))])
    {
        At = access.Now,
        SecretIds = [.. spec.Secrets.Select(_ => ClusterAccess.NewId())],
        ConfigIds = [.. spec.Configs.Select(_ => ClusterAccess.NewId())],
        ClusterVolumeIds = [.. spec.ClusterVolumes.Select(_ => ClusterAccess.NewId())],
        Registries = Credentials(request, spec), Skipped = request.Queries("skipped"), Disabled = request.Queries("disabled"),
        Unawaited = request.Queries("skipped"),
        UpdatedLast = MountRecordPlan.ListUpdatedLast(state, name, stated, stated.Paths?.ImpliedDependencies ?? []),
        UserId = request.User?.User.Id, // dry runs check the user's rights too
        HoldsDependents = request.Flag("steps"), IsExclusive = request.Flag("exclusive"),
        Monitor = WatchApi.ReadDuration(request, "monitor"), Waited = WatchApi.ReadDuration(request, "waited"),
    };

    private async Task<Warned<DeployStack>> ApplyLimitsAsync(DeployStack deploy)
    {
        var (usable, ofAddresses) = FixedAddressAdmission.RemoveUnusable(state, deploy);
        await LeftoverCheck.RequireNoneAsync(access, state, usable, request.Stop);
        var (allowed, ofUser) = request.Deployer is { } user ? new DeployerSpecPlan(state, user.Spec).Adjust(usable) : new(usable, []);
        return new(allowed, [.. ofAddresses, .. ofUser]);
    }

    private async Task<Warned<DeployStack>> PinImagesAsync(DeployStack deploy)
    {
        var tags = new TagResolver(state, new PullLogins(request).AddTo(pin))
        {
            Skipped = request.Queries("unresolved"), Deployer = request.Deployer?.Spec,
        };
        var judged = request.Deployer?.Spec ?? VariablePolicy.ListAuthors(state, deploy).FirstOrDefault();
        var (pinned, warnings) = await tags.ResolveAsync(deploy, request.Stop);
        return new(pinned with { OwnImages = await OwnImages.FindAsync(state, judged, pinned.Spec.Services, pin, request.Stop) }, warnings);
    }
}
