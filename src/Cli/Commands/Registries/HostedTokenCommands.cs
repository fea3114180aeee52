using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary><c>orch registry token …</c></summary>
internal static class HostedTokenCommands
{
    private const string Route = "/orch/registry/tokens";

    internal static Command Create(Shell shell) =>
        Flags.Group("token", "Manage login tokens for clients outside the cluster", Add(shell), List(shell), Remove(shell));

    private static Command Add(Shell shell)
    {
        var push = Flags.Switch("--push", "Also allow pushing and deleting images");
        var repositories = Flags.Text("--repository", "Allow only this repository, or a folder such as team/*", "name");
        var note = new Argument<string?>("NAME") { Arity = ArgumentArity.ZeroOrOne, Description = "A note on what the token is for" };
        return new Command("create", "Create a token and print it. It is shown only once")
            .WithAction(shell, [push, repositories, note], async (call, stop) =>
        {
            var wanted = new RegistryToken
            {
                Name = call.Get(note)
                    ?? "", Repositories = call.Get(repositories) ?? "", Access = call.Get(push) ? RegistryAccess.Push : RegistryAccess.Pull,
            };
            var made = await call.Client.SendAsync<RegistryToken, RegistryTokenReply>(HttpMethod.Post, Route, wanted, stop);
            await call.Shell.Out.WriteLineAsync(made.Token);
            return 0;
        });
    }

    private static Command List(Shell shell)
    {
        var (format, quiet) = (Flags.Format(), Flags.Quiet("Only show IDs"));
        return new Command("ls", "List tokens").Also("list").WithAction(shell, [format, quiet], async (call, stop) =>
        {
            var tokens = await call.Client.GetAsync<IReadOnlyList<RegistryToken>>(Route, stop);
            await call.WriteAsync(Listing(call.Now), tokens, call.FormatOf(null, format, quiet));
            return 0;
        });
    }

    private static Command Remove(Shell shell)
    {
        var ids = Flags.Several("TOKEN");
        return new Command("rm", "Revoke tokens, so that they can no longer be used to log in").Also("remove")
            .WithAction(shell, [ids], (call, stop) => call.EachAsync(call.Get(ids), async id =>
        {
            await call.Client.SendAsync(HttpMethod.Delete, $"{Route}/{EngineClient.Name(id)}", stop);
            await call.Shell.Out.WriteLineAsync(id);
        }));
    }

    private static Listing<RegistryToken> Listing(DateTimeOffset now) => new(
        [
            new("ID", "ID", t => t.Id),
            new("Name", "NAME", t => t.Name),
            new("Access", "ACCESS", t => t.Access == RegistryAccess.Push ? "push" : "pull"),
            new("Repositories", "REPOSITORIES", t => t.Repositories.Length > 0 ? t.Repositories : "all"),
            new("CreatedAt", "CREATED", t => Humanized.Ago(t.CreatedAt, now)),
        ],
        ["ID", "Name", "Access", "Repositories", "CreatedAt"])
    {
        Terminal = new() { Optional = ["CreatedAt"], Sentences = ["Repositories"] },
    };
}
