using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Oidc;

namespace Orchestrator.Manager.Oidc.State;

/// <summary>Adds a session to a user. The user keeps its version, because a new one would end its other calls.</summary>
/// <param name="Version">The user's version for which the person was admitted.</param>
/// <param name="Registration">The <see cref="OidcConfig.Registration"/> with which the ID token was validated.</param>
internal sealed record BeginSession(string Id, ulong Version, string Registration, UserSession Session) : Command;

/// <summary>Ends one session of a user.</summary>
internal sealed record EndSession(string Id, string TokenHash) : Command;
