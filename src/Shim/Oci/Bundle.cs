using System.Text.Json;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Shim.Oci;

/// <summary>An OCI bundle: a directory with a config.json and the root file system that it names.</summary>
/// <param name="Folder">Absolute.</param>
/// <param name="Root">Absolute.</param>
internal sealed record Bundle(string Folder, string Root, OciSpec Spec)
{
    internal const string ConfigName = "config.json";

    internal static Bundle Open(string folder)
    {
        folder = Path.GetFullPath(folder);
        var path = Path.Combine(folder, ConfigName);
        byte[] text;
        try
        {
            text = InputFile.Read(path);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new RuntimeException($"JSON specification file {path} not found", error);
        }
        var spec = Read(text);
        var root = Path.GetFullPath(spec.Root!.Path, folder);
        return Directory.Exists(root)
            ? new Bundle(folder, root, spec)
            : throw new RuntimeException($"config.json: root.path: {root} is not a folder");
    }

    /// <exception cref="RuntimeException">The text is not a config.json, or it asks for something that orch cannot do. All such members are
    /// named.</exception>
    internal static OciSpec Read(ReadOnlyMemory<byte> text)
    {
        OciSpec spec;
        List<string> problems;
        try
        {
            using var document = JsonDocument.Parse(text);
            problems = [.. ConfigCheck.Problems(document.RootElement)];
            spec = OciJson.OciSpec.Read(document.RootElement) ?? throw new RuntimeException("config.json is null");
            if (!document.RootElement.TryGetProperty("ociVersion", out _))
                problems.Add("config.json: ociVersion is missing");
        }
        catch (JsonException error)
        {
            throw new RuntimeException($"config.json: {error.Message}", error);
        }
        problems.AddRange(Missing(spec));
        return problems.Count == 0 ? spec : throw new RuntimeException(string.Join("; ", problems));
    }

    private static IEnumerable<string> Missing(OciSpec spec)
    {
        if (!spec.OciVersion.StartsWith("1.", StringComparison.Ordinal))
            yield return $"config.json: ociVersion {spec.OciVersion} is not supported: expected 1.x";
        if (string.IsNullOrEmpty(spec.Root?.Path))
            yield return "config.json: root.path is missing";
        if (spec.Process.Args.IsEmpty)
            yield return "config.json: process.args is missing";
        if (!spec.Process.Cwd.StartsWith('/'))
            yield return $"config.json: process.cwd {spec.Process.Cwd} is not an absolute path";
        if (spec.Linux.Namespaces.Any(n => n is { Type: "user", Path: null or "" })
            && (spec.Linux.UidMappings.IsEmpty || spec.Linux.GidMappings.IsEmpty))
            yield return "config.json: a new user namespace needs linux.uidMappings and linux.gidMappings";
        foreach (var (name, hooks) in HookList.From(spec))
        {
            foreach (var hook in hooks.Where(h => !h.Path.StartsWith('/')))
                yield return $"config.json: hooks.{name}: {hook.Path} is not an absolute path";
            foreach (var hook in hooks.Where(h => h.Timeout <= 0))
                yield return $"config.json: hooks.{name}: the timeout of {hook.Path} must be above 0";
        }
    }
}
