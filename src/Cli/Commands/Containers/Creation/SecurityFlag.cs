using System.Text.Json;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary><c>--security-opt</c>. A seccomp profile is a file on the client's host, so its text is sent to the daemon.</summary>
internal static class SecurityFlag
{
    private const string Seccomp = "seccomp=";

    internal static string Read(string folder, string text) =>
        text.StartsWith(Seccomp, StringComparison.Ordinal) && text[Seccomp.Length..] is not ("unconfined" or "builtin")
            ? Seccomp + Profile(folder, text[Seccomp.Length..])
            : text;

    private static string Profile(string folder, string path)
    {
        var full = Path.Combine(folder, path);
        if (!File.Exists(full))
            throw new CommandException($"opening seccomp profile ({path}) failed: open {path}: no such file or directory");
        try
        {
            using var json = JsonDocument.Parse(InputFile.ReadText(full));
            return json.RootElement.GetRawText();
        }
        catch (JsonException e)
        {
            throw new CommandException($"seccomp profile {path} is not JSON: {e.Message}");
        }
    }
}
