namespace Orchestrator.Cli.Commands;

/// <summary>Docker's commands that orch does not have, each with the reason and what to use instead.</summary>
internal static class UnsupportedCommands
{
    internal static string? Reason(string name, params IEnumerable<string> arguments) => name switch
    {
        "trust" => "orch has no content trust: it identifies images by their digests, "
            + "so specify an image as NAME@sha256:DIGEST to get exactly that one",
        "checkpoint" =>
        "orch cannot freeze a container's processes to disk: stop the container, or freeze it in memory with \"orch pause\"",
        "compose" => ComposeHabits.Advise(arguments),
        "buildx" or "scout" => $"this is a plugin of docker's client, which works with orch: DOCKER_HOST=unix://{Client.EngineAddress.DefaultPath} docker {name} …",
        _ => null,
    };
}
