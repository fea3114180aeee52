using System.Collections.Concurrent;
using System.Diagnostics;
using Orchestrator.Files.Archives;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Integration.Images;

/// <summary>An image store in a directory of its own, with its progress messages.</summary>
internal sealed class StoreFixture : IDisposable, IProgress<ProgressMessage>
{
    private readonly ScratchFolder folder = new();

    private readonly RegistryClientSettings registries;

    private StoreFixture(RegistryClientSettings registries) => this.registries = registries;

    public ImageStore Store { get; private set; } = null!;
    public BuildService Builds { get; private set; } = null!;
    public string Root => folder.Path;
    public ConcurrentQueue<ProgressMessage> Progress { get; } = new();
    public ConcurrentQueue<ImageEvent> Events { get; } = new();
    public string Text => string.Concat(Progress.Select(m => m.Stream));

    internal static async Task<StoreFixture> StartAsync(RegistryClientSettings? registries = null)
    {
        if (Environment.UserName != "root")
            Assert.Skip("unpacking layers needs root");
        var fixture = new StoreFixture(registries ?? new());
        Assert.Empty(await fixture.OpenAsync());
        return fixture;
    }

    internal static async Task<StoreFixture> WithBusyboxAsync()
    {
        var store = await StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        return store;
    }

    /// <summary>Reopens the store, as a restart of the daemon does.</summary>
    internal async Task<IReadOnlyList<string>> RestartAsync()
    {
        Store.Dispose();
        return await OpenAsync();
    }

    internal async Task<string> LoadAsync(byte[] archive) => (await Store.LoadAsync(new MemoryStream(archive), this, default))[0];

    internal Task<string> BuildAsync(
        string dockerfile, IBuildRunner runner, BuildRequest? request = null, params (TarEntry, byte[])[] files)
    {
        Progress.Clear();
        var context = TestImages.Tar([TestImages.TextFile("Dockerfile", dockerfile), .. files]);
        return Builds.BuildAsync(
            (request ?? new() { Context = Stream.Null }) with { Context = new MemoryStream(context) }, runner, this, default);
    }

    /// <summary>Runs a shell command in a new mount namespace where <c>$M</c> is the image's overlay; returns its output.</summary>
    internal async Task<string> InOverlayAsync(string image, string command)
    {
        var record = await Store.InspectAsync(image, default);
        var stack = await Store.AcquireLayersAsync(record.Id, "overlay-test", default);
        try
        {
            var merged = Directory.CreateDirectory(folder.At("merged")).FullName;
            var empty = Directory.CreateDirectory(folder.At("empty")).FullName;
            var mount = $"{ChrootRunner.MountOverlay} -o 'lowerdir={string.Join(':', stack.LowerDirs)}:{empty}' {merged}";
            return Shell($"set -e; {mount}; M={merged}; {command}", "unshare", "-m", "--propagation", "private");
        }
        finally
        {
            await Store.ReleaseAsync("overlay-test", default);
        }
    }

    internal static string Shell(string script, params string[] prefix)
    {
        string[] words = [.. prefix, "/bin/sh", "-c", script];
        var start = new ProcessStartInfo(words[0], words[1..])
        {
            UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{script}\n{output}{errors.Result}");
        return output;
    }

    /// <summary>Files below a folder of the store, relative.</summary>
    internal string[] Files(string below) => Directory.Exists(Path.Combine(Root, below))
        ? [.. Directory.EnumerateFileSystemEntries(Path.Combine(Root, below)).Select(p => Path.GetFileName(p))
            .Order(StringComparer.Ordinal)]
        : [];

    public void Report(ProgressMessage value) => Progress.Enqueue(value);

    public void Dispose()
    {
        Store.Dispose();
        folder.Dispose();
    }

    private async Task<IReadOnlyList<string>> OpenAsync()
    {
        var storage = new BuildStorage(folder.Path, TimeProvider.System);
        Store = await ImageStore.OpenAsync(
            new() { DataRoot = folder.Path, OnEvent = Events.Enqueue, Registries = registries }, storage, default);
        Builds = new(Store, storage);
        return Store.Damaged;
    }
}
