using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>A change of the cluster's users.</summary>
internal abstract record UserCommand : Command;

/// <summary>Adds a user.</summary>
/// <param name="Authority">The issuer of its credentials. The first user's becomes the cluster's.</param>
internal sealed record CreateUser(string Id, UserSpec Spec, UserLogin Login, UserAuthority Authority) : UserCommand;

/// <summary>Replaces a user's role, stacks and grants, if the user is still at the given version.</summary>
internal sealed record UpdateUser(string Id, ulong Version, UserSpec Spec) : UserCommand;

/// <summary>Replaces a user's credentials.</summary>
internal sealed record RotateUser(string Id, UserLogin Login) : UserCommand;

/// <summary>Ends a session of the dashboard. The user keeps its version, because a new one would end its other calls too.</summary>
internal sealed record LogOutUser(string Id, DashboardSession Session) : UserCommand;

/// <summary>Renews a lease, or ends it with a time that has come. The user keeps its version.</summary>
internal sealed record SetQuotaLease(string Id, QuotaLease Lease) : UserCommand;

/// <summary>Removes a user, and with the last one the users' CA.</summary>
internal sealed record RemoveUser(string Id) : UserCommand;
