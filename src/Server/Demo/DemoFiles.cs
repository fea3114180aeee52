namespace Orchestrator.Server.Demo;

/// <summary>
/// The stack that the demo deploys, embedded in the binary: <c>examples/stacks/hello.yml</c>, its route and the build context of its image.
/// </summary>
internal static class DemoFiles
{
    private static readonly string[] Names =
        ["stacks/hello.yml", "stacks/hello.route.yml", "images/hello/Dockerfile", "images/hello/serve"];

    /// <summary>Writes the files below a folder and returns the paths of the stack files.</summary>
    internal static async Task<string[]> WriteAsync(string folder, CancellationToken stop)
    {
        foreach (var name in Names)
        {
            var path = Path.Combine(folder, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await using var content = typeof(DemoFiles).Assembly.GetManifestResourceStream(name)
                ?? throw new InvalidOperationException($"this build of orch does not contain {name}");
            await using (var file = new FileStream(path, FileMode.Create, FileAccess.Write))
                await content.CopyToAsync(file, stop);
            if (name.EndsWith("/serve", StringComparison.Ordinal))
                File.SetUnixFileMode(path, (UnixFileMode)Convert.ToInt32("755", 8));
        }
        return [.. Names.Where(name => name.EndsWith(".yml", StringComparison.Ordinal)).Select(name => Path.Combine(folder, name))];
    }
}
