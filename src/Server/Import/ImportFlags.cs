using System.CommandLine;
using Orchestrator.Cli.Commands;

namespace Orchestrator.Server.Import;

/// <summary>The flags of <c>orch swarm import</c>.</summary>
internal sealed class ImportFlags
{
    internal Option<string?> From { get; } =
        Flags.Text("--from", "Address or context of a Swarm manager, or of the Compose project's host", "DOCKER_HOST");

    internal Option<string[]> Stacks { get; } = Flags.List("--stack", "Import only this stack, with the objects that it uses", "name");

    internal Option<string?> Project { get; } = Flags.Text("--project", "Import this Compose project", "name");

    internal Option<string[]> Addresses { get; } =
        Flags.List("--node",
            "Address of the Docker daemon on a Swarm node (default: the node's address, with the scheme of --from)", "HOST=DOCKER_HOST");

    internal Option<string[]> Map { get; } =
        Flags.List("--map", "The node that replaces a Docker host (default: the node with the same hostname or address)", "HOST=NODE");

    internal Option<bool> Logins { get; } = Flags.Switch("--with-registry-auth", "Send your registry credentials with the services");

    internal Option<bool> DryRun { get; } = Flags.Switch("--dry-run", "Show the plan, and change nothing");

    internal Option<bool> Yes { get; } = Flags.Switch("--yes", "Do not ask for confirmation", "-y");

    internal Option<bool> Back { get; } =
        Flags.Switch("--back", "Undo the import: copy the volumes back, start the services in Docker, and remove them here");

    internal Option<bool> Discard { get; } =
        Flags.Switch("--discard-writes", "With --back: discard the writes since the import, and use the data that Docker still has");

    internal Option<bool> Finish { get; } = Flags.Switch(
        "--finish", "Remove the stopped services from Docker. After this, --back is no longer possible");

    internal Option[] All => [From, Stacks, Project, Addresses, Map, Logins, DryRun, Yes, Back, Discard, Finish];

    /// <exception cref="CommandException">Flags contradict each other, or have wrong values. The message names them all.</exception>
    internal void Check(Invocation call)
    {
        var problems = new List<string>();
        if (((Option[])[From, Back, Finish]).Where(call.Has).ToList() is { Count: > 1 } actions)
            problems.Add($"{string.Join(" and ", actions.Select(flag => flag.Name))} are mutually exclusive");
        problems.AddRange(((Option[])[Stacks, Project, Addresses, Map, Logins, DryRun]).Where(flag => call.Has(flag) && !call.Has(From))
            .Select(flag => $"{flag.Name} needs --from"));
        if (call.Get(From) is "")
            problems.Add("--from is empty: write unix:///var/run/docker.sock, ssh://USER@HOST, tcp://HOST:2376 or the name of a context");
        if (call.Has(Discard) && !call.Has(Back))
            problems.Add("--discard-writes needs --back");
        if (call.Has(Stacks) && call.Has(Project))
            problems.Add("--stack and --project are mutually exclusive: a stack is in a Swarm, and a project on one host");
        foreach (var flag in (Option<string[]>[])[Addresses, Map])
        {
            var pairs = (call.Get(flag) ?? []).Select(text => (Text: text, Parts: text.Split('=', 2))).ToList();
            problems.AddRange(pairs.Where(pair => pair.Parts is not [{ Length: > 0 }, { Length: > 0 }])
                .Select(pair => $"invalid value '{pair.Text}' for {flag.Name}: write {flag.HelpName}"));
            problems.AddRange(
                pairs.CountBy(pair => pair.Parts[0]).Where(host => host.Value > 1).Select(host => $"{flag.Name} names {host.Key} twice"));
        }

        if (problems.Count > 0)
            throw new CommandException(string.Join('\n', problems), CommandLine.BadFlag);
    }

    internal static Dictionary<string, string> Pairs(Invocation call, Option<string[]> flag) =>
        (call.Get(flag) ?? []).Select(text => text.Split('=', 2))
            .ToDictionary(parts => parts[0], parts => parts[1], StringComparer.Ordinal);
}
