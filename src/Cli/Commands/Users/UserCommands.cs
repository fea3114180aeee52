using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Commands.Oidc;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Quotas;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Cli.Commands.Users;

/// <summary><c>orch user …</c></summary>
internal static class UserCommands
{
    internal const string Route = "/orch/users";

    internal static Command Create(Shell shell) => Flags.Group(
        "user", "Manage the users of the cluster and their roles", UserCredentialCommands.Create(shell),
        InspectCommand.For(shell, "user", "users"), List(shell), UserLoginCommand.Create(shell),
        UserCredentialCommands.RegistryToken(shell), Remove(shell), UserCredentialCommands.Rotate(shell), Update(shell), WhoAmI(shell));

    internal static Option<string?> RoleFlag() =>
        Flags.Text("--role", "viewer (read-only, cannot see secrets or variables), deployer (manages its own stacks) or admin", "role");

    /// <summary>Null if the flag is not given.</summary>
    internal static UserRole? ReadRole(Invocation call, Option<string?> flag) =>
        FlagValues.OneOf(call, flag, "viewer", "deployer", "admin") switch
        {
            "viewer" => UserRole.Viewer,
            "deployer" => UserRole.Deployer,
            "admin" => UserRole.Admin,
            _ => null,
        };

    internal static Option<string?> ExpiryFlag() =>
        Flags.Text("--expires", "Expire the user's access after this time, such as 12h or 90d; or never", "duration");

    /// <param name="old">The result if the flag is not given.</param>
    internal static DateTimeOffset? ReadExpiry(Invocation call, Option<string?> flag, DateTimeOffset? old) =>
        call.Get(flag) == "never" ? null : FlagValues.Parse(call, flag, GoDurations.Parse) switch
        {
            null => old,
            { Ticks: > 0 } lifetime => call.Now + lifetime,
            _ => throw new CommandException($"{flag.Name}: write a time above zero, as in 12h or 90d, or never"),
        };

    private static string DescribeExpiry(UserSpec user, DateTimeOffset now) => user.ExpiresAt switch
    {
        null => "never",
        { } end when end <= now => $"expired {Uncapitalized(Humanized.Ago(end, now))}",
        { } end => $"in {Uncapitalized(HumanDuration.Format(end - now))}",
    };

    private static string Uncapitalized(string text) => char.ToLowerInvariant(text[0]) + text[1..];

    private static Command List(Shell shell)
    {
        var (format, quiet) = (Flags.Format(), Flags.Quiet("Only show names"));
        return new Command("ls", "List users").Also("list").WithAction(shell, [format, quiet], async (call, stop) =>
        {
            var users = await call.Client.GetAsync<IReadOnlyList<ClusterUser>>(Route, stop);
            string[] quota = users.Any(user => user.Spec.Quota is not null) ? ["Quota"] : [];
            var listing = Listing(call.Now, users.Any(user => user.Spec.UsesOidc) ? [.. quota, "Login"] : quota);
            await call.WriteAsync(listing, users, call.FormatOf(null, format, quiet, "{{.Name}}"));
            return 0;
        });
    }

    private static Command Remove(Shell shell)
    {
        var names = Flags.Several("USER");
        return new Command("rm", "Remove users, and close their open connections").Also("remove", "revoke")
            .WithAction(shell, [names], (call, stop) => call.EachAsync(call.Get(names), async name =>
        {
            await call.Client.SendAsync(HttpMethod.Delete, $"{Route}/{EngineClient.Name(name)}", stop);
            await shell.Out.WriteLineAsync(name);
        }));
    }

    private static Command Update(Shell shell)
    {
        var (role, expiry, name) = (RoleFlag(), ExpiryFlag(), Flags.One("USER"));
        var addStacks = Flags.List("--stack-add", "Add a stack, or a pattern for preview stacks such as 'pr-*'", "stack");
        var removeStacks = Flags.List("--stack-rm", "Remove a stack", "stack");
        var addGrants = Flags.List("--grant-add", UserCredentialCommands.GrantWords, "grant");
        var removeGrants = Flags.List("--grant-rm", "Remove a grant. Services that use it keep running", "grant");
        var addConstraints = Flags.List("--constraint-add", UserCredentialCommands.ConstraintHelp, "constraint");
        var removeConstraints =
            Flags.List("--constraint-rm", "Remove a constraint. Services keep it until their next deploy", "constraint");
        var (quota, oidc) = (QuotaFlag.Create(), new UserOidcFlags());
        return new Command("update", "Change a user's role, stacks, grants, constraints, quota, login or expiry, and close its connections")
            .WithAction(
            shell,
            [role, expiry, addStacks, removeStacks, addGrants, removeGrants, addConstraints, removeConstraints, quota, .. oidc.All, name],
            async (call, stop) =>
        {
            var wanted = ReadRole(call, role);
            var path = $"{Route}/{EngineClient.Name(call.Get(name))}";
            var user = await call.Client.GetAsync<ClusterUser>(path, stop);
            var (old, isDeployer) = (user.Spec, (wanted ?? user.Spec.Role) == UserRole.Deployer);
            string[] revoked = [.. (call.Get(removeGrants) ?? []).Select(UserGrants.Normalize)];
            var spec = oidc.Apply(call, old) with
            {
                Role = wanted ?? old.Role,
                ExpiresAt = ReadExpiry(call, expiry, old.ExpiresAt),
                Quota = QuotaFlag.Read(call, quota, old.Quota),
                Stacks = Edit("stack", isDeployer ? old.Stacks : [], call.Get(removeStacks) ?? [], call.Get(addStacks)),
                Grants = Edit("grant", isDeployer ? old.Grants : [], revoked, call.Get(addGrants)),
                Constraints = isDeployer && !call.Has(addConstraints) && !call.Has(removeConstraints) ? old.Constraints
                    : isDeployer || call.Has(addConstraints)
                        ? Edit("constraint", old.Constraints ?? [], call.Get(removeConstraints) ?? [], call.Get(addConstraints))
                        : null,
            };
            await call.Client.SendAsync(
                HttpMethod.Post, FormattableString.Invariant($"{path}/update?version={user.Version.Index}"), spec, stop);
            await shell.Out.WriteLineAsync(old.Name);
            await call.WarnAsync(UserOidcFlags.DescribeChange(old, spec));
            return 0;
        });
    }

    /// <summary>A mistyped removal is an error: the admin would believe that the right is gone.</summary>
    private static List<string> Edit(string noun, IReadOnlyList<string> old, string[] removed, string[]? added) =>
        removed.Except(old, StringComparer.Ordinal).ToList() is [_, ..] missing
            ? throw new CommandException($"the user has no {noun} {string.Join(" and no ", missing)}")
            : [.. old.Except(removed, StringComparer.Ordinal), .. added ?? []];

    private static Command WhoAmI(Shell shell)
    {
        var format = Flags.Format();
        return new Command("whoami", "Show the user name and permissions of this client")
            .WithAction(shell, [format], async (call, stop) =>
        {
            var self = await call.Client.GetAsync<UserSpec>("/orch/whoami", stop);
            var use = self.Quota is null ? null : await call.Client.GetAsync<QuotaUse>("/orch/whoami/quota", stop);
            var listing = new Listing<UserSpec>(
                [
                    new("Name", "NAME", user => user.Name),
                    new("Role", "ROLE", user => user.Role.ToWireName()),
                    new("Stacks", "STACKS", user => string.Join(", ", user.Stacks)),
                    new("Grants", "GRANTS", user => string.Join(", ", user.Grants)),
                    new("Constraints", "CONSTRAINTS", user => string.Join(", ", user.Constraints ?? [])),
                    new("ExpiresAt", "EXPIRES", user => DescribeExpiry(user, call.Now)),
                    new("Quota", "QUOTA", user => QuotaFlag.Describe(user.Quota, use)),
                ],
                ["Name", "Role", "Stacks", "Grants", "ExpiresAt", .. use is null ? [] : (string[])["Quota"]])
            { Terminal = new() { Sentences = ["Quota"] } };
            await call.WriteAsync(listing, [self], call.FormatOf(null, format));
            return 0;
        });
    }

    /// <param name="further">Columns after the usual ones, which scripts may read by position.</param>
    private static Listing<ClusterUser> Listing(DateTimeOffset now, string[] further) => new(
        [
            new("ID", "ID", user => user.Id),
            new("Name", "NAME", user => user.Spec.Name),
            new("Role", "ROLE", user => user.Spec.Role.ToWireName()),
            new("Stacks", "STACKS", user => string.Join(", ", user.Spec.Stacks)),
            new("Grants", "GRANTS", user => string.Join(", ", user.Spec.Grants)),
            new("Constraints", "CONSTRAINTS", user => string.Join(", ", user.Spec.Constraints ?? [])),
            new("LastUse", "LAST USE", user => user.LastUse is { } use ? $"{Humanized.Ago(use.At, now)} from {use.Address}" : ""),
            new("CreatedAt", "CREATED", user => Humanized.Ago(user.CreatedAt, now)),
            new("ExpiresAt", "EXPIRES", user => DescribeExpiry(user.Spec, now))
            {
                Severity = user => user.Spec.ExpiresAt <= now ? Severity.Bad : Severity.Plain,
            },
            new("Quota", "QUOTA", user => QuotaFlag.Describe(user.Spec.Quota, user.QuotaUse)),
            new("Login", "LOGIN", user => UserOidcFlags.Describe(user.Spec)),
        ],
        ["Name", "Role", "Stacks", "Grants", "CreatedAt", "ExpiresAt", "LastUse", .. further])
    { Terminal = new() { Sentences = ["Quota"] } };
}
