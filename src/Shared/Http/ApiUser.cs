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

    /// <summary>Whether the response hides confidential values (<see cref="Confidential"/>).</summary>
    public bool IsRedacted { get; private set; } = true;

    /// <summary>A role has only the permissions that are listed for it.</summary>
    public static bool Has(UserRole role, Permission permission) => role switch
    {
        UserRole.Admin => true,
        UserRole.Viewer => permission is Permission.Basic or Permission.ReadStack or Permission.ReadCluster,
        UserRole.Deployer =>
            permission is Permission.Basic or Permission.ReadStack or Permission.Deploy or Permission.Exec or Permission.Build,
        _ => false,
    };

    /// <exception cref="ApiException">403: the stack is not one of the user's.</exception>
    public void DemandStack(string name)
    {
        if (!Spec.HasStack(name))
        {
            var reason = Spec.ExplainPattern(name) is [_, ..] text ? text : $", only {string.Join(", ", Spec.Stacks)}";
            throw new ApiException(403, ExplainStack?.Invoke(name) ?? $"user {Spec.Name} may not use stack {name}{reason}");
        }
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
        IsRedacted = Spec.Role == UserRole.Viewer || (Spec.Role == UserRole.Deployer && route.Permission == Permission.Basic);
    }
}
