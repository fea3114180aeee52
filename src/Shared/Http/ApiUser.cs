using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Shared.Http;

/// <summary>
/// The user who makes one call, as a feature of that call. A call without it is an admin's: it came through a unix socket, or with a
/// certificate of the operator's CA.
/// </summary>
public sealed class ApiUser(ClusterUser user)
{
    private bool isAllRedacted = true;

    public ClusterUser User => user;

    public UserSpec Spec => user.Spec;

    /// <summary>Whether the service with this id is in one of the user's stacks.</summary>
    public required Func<string, bool> OwnsService { get; init; }

    /// <summary>The reason why a deployer may not run, read or build on an image; null if it may.</summary>
    public required Func<string, string?> RefuseImageUse { get; init; }

    /// <summary>The reason why a deployer may not give an image this name; null if it may.</summary>
    public required Func<string, string?> RefuseImageName { get; init; }

    /// <summary>Returns the refusal for a preview that has a name of the deployer's, but is not its own; null for any other.</summary>
    public Func<string, string?>? ExplainStack { get; init; }

    /// <summary>Null unless the user is a deployer with a grant to view other stacks.</summary>
    public IViewGrants? Views { get; init; }

    /// <summary>
    /// Whether this call also reads the stacks that the deployer may view. Only a route that reads does, and its response is then redacted
    /// as a viewer's, except for the deployer's own objects. So no handler can change or reveal a viewed stack.
    /// </summary>
    public bool IsViewing { get; private set; }

    /// <summary>Whether the response hides confidential values (<see cref="Confidential"/>).</summary>
    public bool IsRedacted => isAllRedacted || IsViewing;

    /// <summary>A role has only the permissions that are listed for it.</summary>
    public static bool Has(UserRole role, Permission permission) => role switch
    {
        UserRole.Admin => true,
        UserRole.Viewer => permission is Permission.Basic or Permission.ReadStack or Permission.ReadCluster,
        UserRole.Deployer =>
            permission is Permission.Basic or Permission.ReadStack or Permission.Deploy or Permission.Exec or Permission.Build,
        _ => false,
    };

    /// <summary>Whether this call of a deployer finds the stack's objects.</summary>
    public bool Sees(string? stack) => Owns(stack) || ViewsStack(stack);

    /// <summary>The same for the service with this id.</summary>
    public bool SeesService(string id) => OwnsService(id) || ViewsStack(Views?.FindStackOfService(id));

    /// <summary>From now on, the call finds only the deployer's own objects, and gets them as they are.</summary>
    public void EndViewing() => IsViewing = false;

    /// <summary>For a call about one stack. A log or a history does not say whose it is, so it stays redacted without this.</summary>
    public void NarrowTo(string? stack) => IsViewing &= !Owns(stack);

    /// <summary>Narrows the call to the stack that it names.</summary>
    /// <exception cref="ApiException">403: the call does not find the stack.</exception>
    public void DemandStack(string name)
    {
        if (!Sees(name))
        {
            var reason = Spec.ExplainPattern(name) is [_, ..] text ? text : $", only {string.Join(", ", Spec.Stacks)}";
            throw new ApiException(403, ExplainStack?.Invoke(name) ?? $"user {Spec.Name} may not use stack {name}{reason}");
        }

        NarrowTo(name);
    }

    /// <exception cref="ApiException">403: one of the refusals is not null.</exception>
    public static void Demand(params IEnumerable<string?> refusals)
    {
        if (refusals.OfType<string>().ToList() is [_, ..] found)
            throw new ApiException(403, string.Join("; ", found));
    }

    /// <exception cref="ApiException">403: the user's role lacks the route's permission.</exception>
    internal void Admit(ApiRoute route)
    {
        if (!Has(Spec.Role, route.Permission))
        {
            var roles = route.Permission switch
            {
                Permission.Admin => "an admin",
                Permission.ReadCluster => "a viewer or an admin",
                _ => "a deployer or an admin",
            };
            var hint = route.Template is ["grpc" or "session"] && Spec.Role == UserRole.Deployer
                ? ". Build with \"orch build\", or with DOCKER_BUILDKIT=0"
                : "";
            var action = RouteActions.Describe(route);
            throw new ApiException(
                403, $"user {Spec.Name} is a {Spec.Role.ToWireName()}, and may not {action}: that needs {roles}{hint}");
        }

        // A deployer gets its own specs unchanged, because an update sends them back.
        isAllRedacted = (Spec.Role, route.Permission) is (UserRole.Viewer, _) or (UserRole.Deployer, Permission.Basic);
        IsViewing = Views is not null && route.Permission == Permission.ReadStack;
    }

    /// <summary>
    /// Only a route that reads finds a viewed object, so the others would call it missing or foreign. This names the true reason instead.
    /// </summary>
    /// <returns>Null if the error stays.</returns>
    internal string? ExplainViewed(ApiException error, ApiRoute route, ApiRequest request)
    {
        var at = Array.FindIndex(route.Template, part => part[0] == '{');
        var isRefusal = error.Status is 403 or 404 && route.Permission is Permission.Deploy or Permission.Exec;
        return isRefusal && at > 0 ? Views?.RefuseChange(route.Template[at - 1], request.Argument(route.Template[at][1..^1])) : null;
    }

    private bool Owns(string? stack) => stack is not null && Spec.HasStack(stack);

    private bool ViewsStack(string? stack) => IsViewing && stack is not null && UserGrants.Views(Spec, stack);
}
