using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Cli.Commands.Oidc;

/// <summary>The flags of <c>user create</c> and <c>user update</c> that say who logs in as the user.</summary>
internal sealed class UserOidcFlags
{
    private const string Off = "none";

    private readonly Option<string?> address = Flags.Text(
        "--oidc", $"The person with this verified address logs in by single sign-on, and the user has no token; or {Off}", "address");
    private readonly Option<string?> group = Flags.Text(
        "--oidc-group", $"The members of this group log in by single sign-on, and the user has no token; or {Off}", "group");

    internal IEnumerable<Option> All => [address, group];

    internal static string Describe(UserSpec user) => user switch
    {
        { Oidc: { } person, OidcGroup: { } members } => $"{person}, group {members}",
        { OidcGroup: { } members } => $"group {members}",
        _ => user.Oidc ?? "token",
    };

    internal static string[] DescribeChange(UserSpec old, UserSpec sent) => (old.UsesOidc, Admits(sent)) switch
    {
        (false, true) => [$"The token of {old.Name} no longer works: it logs in with \"orch user login\" or in the dashboard."],
        (true, false) => [$"{old.Name} has no token yet: run \"orch user rotate {old.Name}\"."],
        _ => [],
    };

    internal static string DescribeLogin(string user, SwarmSpec cluster) => cluster is { Oidc: not null, Proxy.DashboardAddress: var host }
        ? $"{user} has no token. It logs in at https://{host}, or with \"orch user login {host}\"."
        : $"{user} has no token, and single sign-on is off. For a token, first run "
            + $"\"orch user update {user} --oidc {Off} --oidc-group {Off}\".";

    /// <summary>Whether a spec that is sent names an address or a group.</summary>
    internal static bool Admits(UserSpec sent) => sent is { Oidc.Length: > 0 } or { OidcGroup.Length: > 0 };

    internal UserSpec Apply(Invocation call, UserSpec spec) =>
        spec with { Oidc = Read(call, address) ?? spec.Oidc, OidcGroup = Read(call, group) ?? spec.OidcGroup };

    /// <summary>An unset variable in a script must not make a user with a lasting token.</summary>
    private static string? Read(Invocation call, Option<string?> flag) => call.Get(flag) switch
    {
        "" => throw new CommandException($"{flag.Name} is empty: give a value, or {Off}"),
        Off => "",
        var given => given,
    };
}
