using Orchestrator.Shared.Model;
using Orchestrator.Tests.Support;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.ProjectFiles;

namespace Orchestrator.Tests.Unit.Worker.Images.ProjectFiles;

/// <summary>An empty image store for the files of the stack <c>app</c>.</summary>
internal sealed class FileImageScene(TemporaryDirectory root, ImageStore store) : IDisposable
{
    internal FileImages Files => store.Files;

    internal ImageStore Store => store;

    internal string Root => root.Path;

    internal static async Task<FileImageScene> OpenAsync()
    {
        var root = new TemporaryDirectory();
        var options = new ImageStoreOptions { DataRoot = root.Path, Time = TimeProvider.System };
        var builds = new BuildStorage(root.Path, options.Time);
        return new(root, await ImageStore.OpenAsync(options, builds, TestContext.Current.CancellationToken));
    }

    /// <summary>The regular files that a mount of the image shows, as <c>NAME=TEXT</c>.</summary>
    internal async Task<List<string>> ListAsync(string name)
    {
        var image = await Files.OpenAsync(name, "app", TestContext.Current.CancellationToken);
        var shown = Directory.EnumerateFiles(image.Folder, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(image.Folder, path)).Order(StringComparer.Ordinal).ToList();
        Assert.Equal(image.Manifest.Entries.Where(entry => entry.Kind != FileEntryKind.Directory).Select(entry => entry.Name), shown);
        return shown.ConvertAll(file => $"{file}={File.ReadAllText(Path.Combine(image.Folder, file))}");
    }

    /// <summary>The same for a volume that the image has filled.</summary>
    internal async Task<List<string>> ListCopyAsync(string name)
    {
        using var volume = new TemporaryDirectory();
        using var files = await Files.OpenPackedAsync(name, "app", TestContext.Current.CancellationToken);
        files.CopyTo(volume.Path);
        return
        [
            .. Directory.EnumerateFiles(volume.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
                .Select(path => $"{Path.GetRelativePath(volume.Path, path)}={File.ReadAllText(path)}"),
        ];
    }

    public void Dispose()
    {
        store.Dispose();
        root.Dispose();
    }
}
