using System.CommandLine;
using System.CommandLine.Help;
using Orchestrator.Cli.Commands.Alerts;
using Orchestrator.Cli.Commands.Completions;
using Orchestrator.Cli.Commands.Containers;
using Orchestrator.Cli.Commands.Contexts;
using Orchestrator.Cli.Commands.Dashboards;
using Orchestrator.Cli.Commands.Files;
using Orchestrator.Cli.Commands.Forwarding;
using Orchestrator.Cli.Commands.Help;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Commands.Logs;
using Orchestrator.Cli.Commands.Manifests;
using Orchestrator.Cli.Commands.Networks;
using Orchestrator.Cli.Commands.Nodes;
using Orchestrator.Cli.Commands.Payloads;
using Orchestrator.Cli.Commands.Placements;
using Orchestrator.Cli.Commands.Plugins;
using Orchestrator.Cli.Commands.Problems;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Setup;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Commands.Swarms;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Commands.Top;
using Orchestrator.Cli.Commands.Users;
using Orchestrator.Cli.Commands.Volumes;

namespace Orchestrator.Cli.Commands;

/// <summary>All top-level commands. Only the command that is called is built, because building all of them delays the start.</summary>
internal static class CommandTable
{
    /// <summary>The name of the root command.</summary>
    internal const string Program = "orch";

    internal static IReadOnlyList<string> Names { get; } =
    [
        "stack", "service", "node", "swarm", "problems", "alert", "container", "image", "network", "secret", "config", "volume", "route",
        "rebalance", "what-if", "forward", "setup",
        "user", "plugin", "cp", "diff", "export",
        "commit", "ps", "logs", "inspect", "run", "create", "exec", "attach", "start", "restart", "rename", "port", "stop", "kill", "wait",
        "rm", "pause", "unpause", "update", "top", "stats", "images", "build", "builder", "load", "import", "save", "tag", "rmi",
        "history", "pull", "push",
        "login", "logout", "manifest", "registry", "search", "version",
        "info", "events", "dashboard", "system", "context", "daemon", "runtime", "demo", "lab", "completion", HelpCommand.Name,
    ];

    /// <summary>The root command with the one command that the arguments name, or with all commands if they name none.</summary>
    internal static Command Root(IReadOnlyList<string> args, Shell shell)
    {
        // Not the parser's own root, which loads translated texts for its options in every command.
        var root = new Command(Program, "Runs stacks of containers on one node or many.");
        RootFlags.AddTo(root);
        root.Options.Add(new Option<bool>("--version", "-v") { Description = "Print version information and quit" });
        root.Options.Add(
            new Option<bool>("--help", "-?", "-h")
            {
                Description = "Show help and usage information", Arity = ArgumentArity.Zero, Recursive = true, Action = new HelpAction(),
            });
        var first = ArgumentNormalizer.First(root, args);
        if (first < args.Count && Make(args[first], shell, args.ElementAtOrDefault(first + 1)) is { } named)
        {
            root.Subcommands.Add(named);
            return root;
        }
        foreach (var command in Names.Select(name => Make(name, shell)).OfType<Command>())
            root.Subcommands.Add(command);
        root.Subcommands.Add(CompletionCommand.Words(shell));
        return root;
    }

    internal static bool IsRoot(Command command) => !command.Parents.Any();

    /// <summary>
    /// Null if there is no such command. This is a switch, because a table of functions would load the types of every command.
    /// </summary>
    private static Command? Make(string name, Shell shell, string? next = null) => name switch
    {
        "stack" => StackCommands.Create(shell),
        "service" => ServiceCommands.Create(shell, next),
        "node" => NodeCommands.Create(shell),
        "swarm" => SwarmCommands.Create(shell),
        "problems" => ProblemCommands.Create(shell),
        "alert" => AlertCommands.Create(shell),
        "rebalance" => RebalanceCommand.Create(shell),
        "forward" => ForwardCommand.Create(shell),
        "what-if" => WhatIfCommand.Create(shell),
        "container" => ContainerCommands.Create(shell),
        "image" => ImageCommands.Create(shell),
        "network" => NetworkCommands.Create(shell),
        "secret" => PayloadCommands.Secrets(shell),
        "config" => PayloadCommands.Configs(shell),
        "volume" => VolumeCommands.Create(shell),
        "route" => RouteCommands.Create(shell),
        "user" => UserCommands.Create(shell),
        "plugin" => PluginCommands.Create(shell),
        "cp" => CopyCommand.Create(shell),
        "diff" => FileCommands.Diff(shell),
        "export" => FileCommands.Export(shell),
        "commit" => FileCommands.Commit(shell),
        "ps" => ContainerCommands.List(shell, "ps"),
        "logs" => ContainerLogs.Create(shell),
        "inspect" => InspectCommand.Any(shell),
        "run" => RunCommand.Run(shell),
        "create" => RunCommand.Create(shell),
        "exec" => ContainerExecCommand.Create(shell),
        "attach" => AttachCommand.Create(shell),
        "start" => AttachCommand.Start(shell),
        "restart" => MaintenanceCommands.Restart(shell),
        "rename" => MaintenanceCommands.Rename(shell),
        "port" => MaintenanceCommands.Port(shell),
        "stop" => ContainerCommands.Stop(shell),
        "kill" => ContainerCommands.Kill(shell),
        "wait" => ContainerCommands.Wait(shell),
        "rm" => ContainerCommands.Remove(shell),
        "pause" => LimitCommands.Pause(shell),
        "unpause" => LimitCommands.Unpause(shell),
        "update" => LimitCommands.Update(shell),
        "top" => TopCommand.Create(shell),
        "stats" => StatsCommand.Create(shell),
        "images" => ImageCommands.List(shell, "images"),
        "build" => BuildCommand.Create(shell),
        "builder" => BuilderCommands.Create(shell),
        "load" => ImageCommands.Load(shell),
        "import" => ImageCommands.Import(shell),
        "save" => ImageCommands.Save(shell),
        "tag" => ImageCommands.Tag(shell),
        "rmi" => ImageCommands.Remove(shell, "rmi"),
        "history" => ImageCommands.History(shell),
        "pull" => TransferCommands.Pull(shell),
        "push" => TransferCommands.Push(shell),
        "login" => LoginCommands.LogIn(shell),
        "logout" => LoginCommands.LogOut(shell),
        "manifest" => ManifestCommands.Create(shell),
        "registry" => HostedRegistryCommands.Create(shell),
        "search" => SearchCommand.Create(shell),
        "version" => SystemCommands.Version(shell),
        "info" => SystemCommands.Info(shell),
        "events" => SystemCommands.Events(shell),
        "dashboard" => DashboardCommand.Create(shell),
        "system" => SystemCommands.Create(shell),
        "setup" => SetupCommand.Create(shell),
        "context" => ContextCommands.Create(shell),
        "daemon" or "runtime" or "demo" or "lab" => shell.HostCommands?.Create(name, shell),
        "completion" => CompletionCommand.Create(shell),
        HelpCommand.Name => HelpCommand.Create(shell),
        CompletionCommand.Hidden => CompletionCommand.Words(shell),
        _ => null,
    };
}
