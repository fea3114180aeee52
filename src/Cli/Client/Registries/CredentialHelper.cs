using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Client.Registries;

/// <summary>
/// A program that stores passwords, <c>docker-credential-NAME</c> (github.com/docker/docker-credential-helpers). It takes a verb as
/// argument and the data on stdin.
/// </summary>
internal sealed class CredentialHelper(string name)
{
    /// <summary>The user name that helpers return if the secret is an identity token.</summary>
    private const string TokenUser = "<token>";

    private string Program => $"docker-credential-{name}";

    /// <summary>Null if the helper has no credentials for the registry.</summary>
    internal async Task<RegistryAuth?> GetAsync(string registry, CancellationToken stop)
    {
        var (code, output) = await RunAsync("get", registry, stop);
        if (code != 0)
            return output.Contains("credentials not found", StringComparison.Ordinal) ? null : throw Failed("get", output);
        try
        {
            var found = JsonNode.Parse(output);
            var (user, secret) = ((string?)found?["Username"], (string?)found?["Secret"]);
            return user == TokenUser
                ? new() { IdentityToken = secret, ServerAddress = registry }
                : new() { Username = user, Password = secret, ServerAddress = registry };
        }
        catch (JsonException e)
        {
            throw Failed("get", $"its answer is not JSON: {e.Message}");
        }
    }

    internal async Task StoreAsync(string registry, RegistryAuth credentials, CancellationToken stop)
    {
        var entry = new JsonObject { ["ServerURL"] = registry, ["Username"] = credentials.Username, ["Secret"] = credentials.Password };
        if (await RunAsync("store", entry.ToJsonString(), stop) is (not 0, var output))
            throw Failed("store", output);
    }

    internal async Task EraseAsync(string registry, CancellationToken stop)
    {
        if (await RunAsync("erase", registry, stop) is (not 0, var output)
            && !output.Contains("credentials not found", StringComparison.Ordinal))
            throw Failed("erase", output);
    }

    /// <summary>The registries for which the helper has credentials.</summary>
    internal async Task<IReadOnlyList<string>> ListAsync(CancellationToken stop)
    {
        var (code, output) = await RunAsync("list", "", stop);
        try
        {
            return code == 0 ? [.. (JsonNode.Parse(output) as JsonObject ?? []).Select(e => e.Key)] : throw Failed("list", output);
        }
        catch (JsonException e)
        {
            throw Failed("list", $"its answer is not JSON: {e.Message}");
        }
    }

    private async Task<(int Code, string Output)> RunAsync(string verb, string input, CancellationToken stop)
    {
        try
        {
            using var process = Process.Start(
                new ProcessStartInfo(Program, [verb])
                {
                    RedirectStandardInput = true, RedirectStandardOutput = true, UseShellExecute = false,
                })!;
            var output = process.StandardOutput.ReadToEndAsync(stop);
            await WriteAsync(process.StandardInput, input, stop);
            var text = await output;
            await process.WaitForExitAsync(stop);
            return (process.ExitCode, text.Trim());
        }
        catch (Exception e) when (e is Win32Exception or IOException)
        {
            throw Failed(verb, e.Message);
        }
    }

    private static async Task WriteAsync(StreamWriter input, string text, CancellationToken stop)
    {
        try
        {
            await input.WriteAsync(text.AsMemory(), stop);
            input.Close();
        }
        catch (IOException)
        {
            // The helper ended without reading its input. Its exit code and output say why.
        }
    }

    private RegistryLoginException Failed(string verb, string why) => new($"{Program} {verb} failed: {why}");
}
