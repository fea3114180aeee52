using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Commands.Oidc;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Cli.Commands.Users;

/// <summary>The commands that print a user's token. <c>create</c> and <c>rotate</c> can write a file for <c>docker context</c>.</summary>
internal static class UserCredentialCommands
{
    internal const string GrantWords =
        "Give a deployer access beyond its own objects, such as network:proxy, bind-ro:/etc/localtime or port:25";

    internal const string ConstraintHelp =
        "Restrict a deployer's tasks and builds to nodes that match this constraint, such as node.labels.pool==apps";

    internal static Command Create(Shell shell)
    {
        var (role, hosts, output, name) = (UserCommands.RoleFlag(), Hosts(), Output(), Flags.One("NAME"));
        var stacks = Flags.List("--stack",
            "A stack that the deployer may manage, or a pattern for previews such as 'pr-*'. It does not have to exist yet", "stack");
        var grants = Flags.List("--grant", GrantWords, "grant");
        var (constraints, expiry) = (Flags.List("--constraint", ConstraintHelp, "constraint"), UserCommands.ExpiryFlag());
        var (quota, oidc) = (QuotaFlag.Create(), new UserOidcFlags());
        return new Command("create", "Create a user. Without single sign-on, print its token, which is shown only once")
            .WithAction(shell, [role, stacks, grants, constraints, quota, expiry, .. oidc.All, hosts, output, name], (call, stop) =>
        {
            var spec = new UserSpec
            {
                Name = call.Get(name),
                Role = UserCommands.ReadRole(call, role) ?? throw new CommandException("--role is required: viewer, deployer or admin"),
                Stacks = call.Get(stacks) ?? [],
                Grants = call.Get(grants) ?? [],
                Constraints = call.Has(constraints) ? call.Get(constraints) : null,
                Quota = QuotaFlag.Read(call, quota, null),
                ExpiresAt = UserCommands.ReadExpiry(call, expiry, null),
            };
            spec = oidc.Apply(call, spec);
            if (UserOidcFlags.Admits(spec) && call.Has(output))
                throw new CommandException($"{output.Name} conflicts with single sign-on, where \"orch user login\" makes the context");
            var request = new UserRequest { Spec = spec, Hosts = call.Get(hosts) ?? [] };
            return IssueAsync(call, spec.Name, $"{UserCommands.Route}/create", request, call.Get(output), stop);
        });
    }

    internal static Command Rotate(Shell shell)
    {
        var (hosts, output, name) = (Hosts(), Output(), Flags.One("USER"));
        return new Command("rotate", "Replace a user's token and context file, or end its logins by single sign-on")
            .WithAction(shell, [hosts, output, name], (call, stop) => IssueAsync(
                call, call.Get(name), $"{UserCommands.Route}/{EngineClient.Name(call.Get(name))}/rotate",
                new() { Hosts = call.Get(hosts) ?? [] }, call.Get(output), stop));
    }

    internal static Command RegistryToken(Shell shell) =>
        new Command("registry-token", "Print this user's password for the cluster's registry. It is valid only for the registry")
            .WithAction(shell, [], async (call, stop) =>
        {
            await shell.Out.WriteLineAsync((await call.Client.GetAsync<RegistryTokenReply>("/orch/whoami/registry-token", stop)).Token);
            return 0;
        });

    internal static EngineContext CreateContext(string name, string user, UserCredentials credentials) =>
        new(new JsonObject()) { Name = name, Description = $"user {user}", Host = $"tcp://{FindAddress(credentials)}" };

    /// <summary>The TLS files of a context, by name.</summary>
    internal static Dictionary<string, byte[]> ListFiles(UserCredentials credentials) =>
        new[] { ("ca.pem", credentials.Authority), ("cert.pem", credentials.Certificate), ("key.pem", credentials.Key) }
            .ToDictionary(file => file.Item1, file => Encoding.ASCII.GetBytes(file.Item2 + "\n"), StringComparer.Ordinal);

    private static Option<string[]> Hosts() =>
        Flags.List("--address", "Host name or IP address that the user connects to (default: the managers' addresses)", "host");

    private static Option<string?> Output() =>
        Flags.Text("--output", "Also write a file for \"docker context import\" and \"orch context import\"", "file", "-o");

    private static async Task<int> IssueAsync(
        Invocation call, string name, string path, UserRequest request, string? output, CancellationToken stop)
    {
        // Created first: a wrong path must not leave a user whose key is lost.
        await using var file = output is null ? null : ContextTransfer.CreatePrivate(Path.GetFullPath(output, call.Shell.Folder));
        UserCredentials? credentials = null;
        try
        {
            credentials = await call.Client.SendRawAsync(
                HttpMethod.Post, path, ModelJson.Write(request),
                static body => body.Length == 0 ? null : ModelJson.Read<UserCredentials>(body), stop);
        }
        finally
        {
            if (file is not null && credentials is null)
                File.Delete(file.Name);
        }

        if (credentials is null)
        {
            await call.WarnAsync([UserOidcFlags.DescribeLogin(name, (await call.Client.GetAsync<Swarm>("/swarm", stop)).Spec)]);
            return 0;
        }

        var address = FindAddress(credentials);
        await call.Shell.Out.WriteLineAsync(credentials.Token);
        if (file is not null)
            await file.WriteAsync(Archive(name, credentials), stop);
        if (call.Shell.IsTerminal)
        {
            await call.Shell.Error.WriteLineAsync(
                $"\nThis token is shown only once. With {EngineAddress.TokenVariable}=TOKEN, orch connects to {address} as {name}."
                + (output is null ? "" : $"\nFor docker: docker context import cluster {ShellQuoting.Quote(output)}"));
        }

        return 0;
    }

    private static string FindAddress(UserCredentials credentials) => UserToken.Parse(credentials.Token)?.Addresses[0]
        ?? throw new CommandException("the daemon has sent a token that this client cannot read");

    private static byte[] Archive(string name, UserCredentials credentials) => ContextTransfer.Write(
        CreateContext(name, name, credentials),
        ListFiles(credentials).Select(file => ($"tls/{ContextStore.Endpoint}/{file.Key}", file.Value)));
}
