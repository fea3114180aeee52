namespace Orchestrator.Cli.Commands;

/// <summary>The commands of orch that do what those of <c>docker compose</c> do.</summary>
internal static class ComposeHabits
{
    private const string Deploy = "orch stack deploy -c compose.yml STACK";

    /// <summary>The advice for <c>orch compose ARGUMENTS</c>. Compose's own flags may precede its command.</summary>
    internal static string Advise(IEnumerable<string> arguments) =>
        arguments.FirstOrDefault(word => Find(word) is not null) is { } verb
            ? $"instead of 'compose {verb}', run: {Find(verb)}"
            : $"a Compose file is a stack, and 'orch stack --help' lists its commands. To start one, run: {Deploy}";

    /// <summary>Null if Compose has no such command.</summary>
    internal static string? Find(string verb) => verb switch
    {
        "up" or "create" or "build" or "pull" or "watch" => Deploy,
        "down" or "rm" => "orch stack rm STACK",
        "stop" or "kill" or "pause" => "orch stack stop STACK",
        "start" or "unpause" => "orch stack start STACK",
        "ps" or "images" => "orch stack ps STACK",
        "ls" => "orch stack ls",
        "logs" => "orch stack logs --follow STACK",
        "config" or "convert" => "orch stack config -c compose.yml",
        "restart" => "orch service restart STACK_SERVICE",
        "scale" => "orch service scale STACK_SERVICE=REPLICAS",
        "exec" or "attach" => "orch exec -it STACK_SERVICE COMMAND",
        "run" => "orch service run -it STACK_SERVICE -- COMMAND",
        "cp" => "orch cp STACK_SERVICE.1:PATH LOCAL_PATH",
        "port" => "orch forward STACK_SERVICE:PORT",
        "top" or "stats" => "orch top",
        "events" => "orch events",
        _ => null,
    };
}
