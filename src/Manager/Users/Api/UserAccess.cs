using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.Api;

/// <summary>Finds users and their rights in the cluster's state, for the parts of the daemon that have no access to it.</summary>
public static class UserAccess
{
    public static string Hash(X509Certificate2 certificate) => Convert.ToHexStringLower(SHA256.HashData(certificate.RawDataMemory.Span));

    /// <summary>The user whose token or certificate has this hash; null if none has.</summary>
    /// <remarks>The time of the comparison says something about a hash, which does not help to find the credential.</remarks>
    public static ClusterUser? FindUser(ClusterState state, string hash, bool isToken) =>
        state.Users.Values.Select(stored => stored.FindCaller(hash, isToken)).FirstOrDefault(caller => caller is not null);

    /// <summary>Only a node's proxy may name another client's address. It passes over all nodes.</summary>
    public static bool IsNodeAddress(ClusterState state, string address) => state.Nodes.Values.Any(node => node.Status.Addr == address);

    public static IReadOnlyList<string> ListNames(ClusterState state) =>
        [.. state.Users.Values.Select(stored => stored.User.Spec.Name).Order(StringComparer.Ordinal)];

    /// <param name="current">Returns the newest state: a stream or a build asks long after its call began.</param>
    /// <param name="listImageNames">Returns the names under which this host has the content of a reference.</param>
    public static ApiUser Describe(ClusterUser user, Func<ClusterState> current, Func<string, IEnumerable<string>>? listImageNames = null)
    {
        DeployerScope? cached = null;
        if (user.Spec.HasPatterns)
            user = user with { Spec = PatternRights.WithUnusedNames(user.Spec, current) };
        var views = user.Spec.Role == UserRole.Deployer && UserGrants.ViewsAny(user.Spec) ? new ViewGrants(Scope) : null;
        return new(user)
        {
            Views = views,
            OwnsService = id => Scope().OwnsService(new(id)),
            RefuseImageUse = image => ImagePolicy.RefuseUse(Scope(), image, listImageNames?.Invoke(image)),
            RefuseImageName = image =>
                ImagePolicy.RefuseName(Scope(), image) is { } refusal ? views?.RefuseChange("images", image) ?? refusal : null,
            ExplainStack = stack =>
                LifetimeRights.RefuseSuspended(current(), user.Spec, stack) ?? PatternRights.RefusePreview(current(), user.Spec, stack),
        };

        DeployerScope Scope() => current() is var state && cached is { } known && ReferenceEquals(known.State, state)
            ? known
            : cached = new(state, user.Spec);
    }

    /// <exception cref="ApiException">403: the deployer's constraints keep its builds from this manager.</exception>
    public static void DemandBuild(RunningManager manager, UserSpec user)
    {
        var state = manager.Cluster.Current;
        ApiUser.Demand(UserConstraints.RefuseBuild(user, state.Nodes.GetValueOrDefault(manager.Self), state.NodeIndex.Managers.Values));
    }

    /// <summary>Whether the caller may get data about the service with this name; null: about no service.</summary>
    public static bool MaySee(ApiRequest request, ClusterState state, string? service) => request.Deployer is not { } deployer
        || (state.ServiceIndex.Named(service ?? "") is { } found && deployer.SeesService(found.Id.Value));

    /// <summary>The full name of the task that a reference to a container means, if it is a viewed stack's; else null.</summary>
    public static string? FindViewedContainer(ClusterState state, ApiUser deployer, string reference, TaskNaming naming)
    {
        if (!deployer.IsViewing)
            return null;
        var task = TaskContainers.TryFind(DeployerView.BuildWithViewed(state, deployer.Spec), reference, naming);
        return task is null || deployer.OwnsService(task.ServiceId.Value) ? null : TaskText.Name(task);
    }

    /// <summary>The full name of the deployer's task that a reference to a container means. That name never means another task.</summary>
    /// <param name="enters">The deployer wants the container's programs or files, and so gets all that the container can reach.</param>
    /// <exception cref="ApiException">404: the container is not the deployer's. 403: it has more rights than the deployer.</exception>
    public static string FindContainer(ClusterState state, UserSpec user, string reference, TaskNaming naming, bool enters)
    {
        if (TaskContainers.TryFind(DeployerView.Build(state, user), reference, naming) is not { } task)
            throw new ApiException(404, $"No such container: {reference}");

        // A container stays on its node, so that node decides, whatever constraints the service has.
        var entering = MayUse(user, state.Nodes.GetValueOrDefault(task.NodeId)) ? user with { Constraints = null } : user;
        if (enters)
            DemandEntry(state, entering, state.Services[task.ServiceId], task.Spec, $"the container of {TaskText.Name(task)}");
        return TaskText.Name(task);
    }

    /// <summary>The deployer's stack that a volume belongs to. A grant to mount another's volume does not count.</summary>
    /// <exception cref="ApiException">403: the volume is not one of the deployer's stacks.</exception>
    public static string DemandVolume(ClusterState state, UserSpec user, string name)
    {
        var scope = new DeployerScope(state, PatternRights.WithPreviews(user, state));
        if (!scope.HasVolume(name))
            throw new ApiException(403, scope.Foreign($"volume {name}").Message);
        if (scope.OwnsName(name))
            return scope.StackOf(name)!;
        return Ownership.Find(state, Ownership.Volume, name) is [var owner, ..] ? owner.Stack : user.Stacks[0];
    }

    /// <summary>Whether the node meets the deployer's constraints.</summary>
    public static bool MayUse(UserSpec user, Node? node) => UserConstraints.FindUnmet(user, node) is null;

    /// <exception cref="ApiException">403: a container of the template has more rights than the deployer.</exception>
    internal static void DemandEntry(ClusterState state, UserSpec user, Service service, TaskSpec template, string subject)
    {
        if (ServicePolicy.CheckEntry(new(state, user), service, template).ToList() is [_, ..] problems)
            throw new ApiException(403, $"{subject} has more rights than user {user.Name}: {string.Join("; ", problems)}");
    }

    /// <summary>The leader judges a digest by the names in the state. This host also has images that no service has named.</summary>
    /// <exception cref="ApiException">403: this host has a new digest of the command only under names of other stacks.</exception>
    internal static void DemandImages(ClusterState state, ApiUser deployer, Command command)
    {
        IEnumerable<ServiceSpec> specs = command switch
        {
            CreateService create => [create.Spec],
            UpdateService { Rollback: false } update => [update.Spec],
            DeployStack deploy => deploy.Spec.Services,
            _ => [],
        };
        var scope = new DeployerScope(state, deployer.Spec);
        foreach (var spec in specs)
        {
            var image = ImageNames.For(spec.TaskTemplate);
            var isKept = state.ServiceIndex.Named(spec.Name) is { } old && ImageNames.For(old.Spec.TaskTemplate) == image;

            // The leader gives all other refusals, together with the further problems of the request.
            if (!isKept && ImagePolicy.RefuseUse(scope, image) is null)
                ApiUser.Demand(deployer.RefuseImageUse(image));
        }
    }
}
