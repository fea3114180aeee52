using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>The flags with which an upgrade and a reboot choose their nodes, log in to them, and ask for consent.</summary>
internal sealed class RestartFlags(RestartKind kind)
{
    private readonly Option<bool> all = Flags.Switch("--all", $"{kind.Title} all nodes of the cluster", "-a");
    private readonly Option<bool> yes = Flags.Switch("--yes", "Do not ask for confirmation", "-y");
    private readonly Option<bool> dryRun = Flags.Switch("--dry-run", "Check the nodes and print the plan, but change nothing");
    private readonly Option<string[]> logins = Flags.List(
        "--ssh", $"SSH login for a node that cannot be reached through its label {SshLabel.Key} or its address", "node=[user@]host[:port]");

    private readonly Option<string[]> sshOptions = NodeAddCommand.SshOptions();
    private readonly Argument<string[]> names = new("NODE") { Arity = ArgumentArity.ZeroOrMore };

    internal IEnumerable<Symbol> Symbols => [all, yes, dryRun, logins, sshOptions, names];

    internal bool IsDryRun(Invocation call) => call.Get(dryRun);

    internal IReadOnlyList<string> ListSshOptions(Invocation call) => NodeAddCommand.ListSshOptions(call, sshOptions);

    /// <summary>The words of the flags that a later command needs to log in to the same nodes.</summary>
    internal IEnumerable<string> RepeatLogins(Invocation call) => new[] { logins, sshOptions }
        .SelectMany(option => (call.Get(option) ?? []).SelectMany(value => new[] { option.Name, value }));

    internal void CheckChoice(Invocation call)
    {
        if (call.Get(all) == (call.Get(names) is { Length: > 0 }))
            throw new CommandException($"specify either the nodes to {kind.Title.ToLowerInvariant()} or --all, but not both");
    }

    internal async Task<bool> ConfirmAsync(Invocation call, CancellationToken stop)
    {
        await call.Shell.Out.WriteLineAsync();
        return call.Get(yes) || (call.Shell.InputIsTerminal
            ? await Confirmation.AskAsync(call, "Continue?", stop)
            : throw new CommandException("there is no terminal to prompt on: add --yes to run this plan"));
    }

    /// <summary>Logs in to one node after the other, because ssh may have questions.</summary>
    internal async Task<List<SurveyedNode>> SurveyAsync(
        Invocation call, ClusterConnections cluster, IReadOnlyList<Node> nodes, CancellationToken stop)
    {
        var problems = new List<string>();
        var chosen = call.Get(all)
            ? nodes
            : [.. call.Get(names).Select(name => NodeNames.Find(nodes, name, problems)).OfType<Node>().Distinct()];
        var given = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in call.Get(logins) ?? [])
        {
            if (pair.Split('=', 2) is not [var name, var login] || SshAddress.Parse(SshAddress.Scheme + login) is not { Socket: null })
                problems.Add($"invalid value '{pair}' for --ssh: write NODE=[USER@]HOST[:PORT]");
            else if (NodeNames.Find(nodes, name, problems) is { } node)
                given[node.Id.Value] = login;
        }

        if (problems.Count > 0)
            throw new CommandException(JoinLines(problems));
        var surveyed = new List<SurveyedNode>();
        foreach (var node in chosen.OrderBy(SurveyedNode.NameOf, StringComparer.Ordinal))
        {
            var target = new LoginTarget(node.Id.Value, node.Status.Addr)
            {
                Label = node.Spec.Labels.GetValueOrDefault(SshLabel.Key), Given = given.GetValueOrDefault(node.Id.Value),
            };
            try
            {
                var connection = await cluster.ConnectAsync(target, node.ManagerStatus is not null, stop);
                surveyed.Add(new(node, connection.Facts) { Login = connection.Login, IsLocked = connection.IsLocked });
            }
            catch (CommandException failed)
            {
                var label = target.Label is null || SshLabel.IsValid(target.Label)
                    ? ""
                    : $"its label {SshLabel.Key} is not a valid login; ";
                surveyed.Add(new(node, Facts: null) { Failure = label + failed.Message });
            }
        }

        return surveyed;
    }

    internal CommandException Refuse(IEnumerable<string> problems) => new($"{JoinLines(problems)}\nNo node was {kind.Participle}.");

    internal static string JoinLines(IEnumerable<string> lines) => string.Join('\n', lines.Select(line => ControlCharacters.Escape(line)));
}
