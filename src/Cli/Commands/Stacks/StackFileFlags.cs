using System.CommandLine;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The flags that choose a stack's files, variables and profiles.</summary>
internal sealed class StackFileFlags
{
    internal Option<string[]> Files { get; } =
        Flags.List(
            "--compose-file",
            "Path to a Compose file, or \"-\" to read from stdin "
            + "(default: compose.yml, plus compose.override.yml and compose.orch.yml if they exist)",
            "strings", "-c");

    internal Option<string[]> EnvFiles { get; } = Flags.List("--env-file", "Read variables from this file instead of .env", "list");

    internal Option<string[]> Profiles { get; } = Flags.List("--profile", "Enable the services of this profile", "list");

    internal StackFileFinder Read(Invocation call) =>
        new(call.Shell, call.Get(Files) ?? []) { EnvFiles = call.Get(EnvFiles) ?? [], Profiles = call.Get(Profiles) ?? [] };
}
