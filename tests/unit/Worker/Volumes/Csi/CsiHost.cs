using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Volumes.Csi;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Csi;

/// <summary>A host with the suite's plugin, whose mounts are only entries of a table.</summary>
internal sealed class CsiHost : IAsyncDisposable
{
    internal static readonly CsiVolume Data = new()
    {
        Id = "id", Name = "data", Driver = FakeCsiPlugin.Name, Info = new() { VolumeId = "data" },
        Secrets = new Dictionary<string, string>(StringComparer.Ordinal) { ["password"] = "hunter2\n" },
    };

    private readonly string root = Directory.CreateTempSubdirectory("orch-csi-").FullName;

    private CsiHost(TimeSpan timeout) => Plugins = new(root, () => [], Conditions, TimeProvider.System) { CallTimeout = timeout };

    internal FakeCsiPlugin Plugin { get; } = new();
    internal NodeConditions Conditions { get; } = new(TimeProvider.System);
    internal CsiPlugins Plugins { get; }

    /// <summary>The sources by their mount points.</summary>
    internal ConcurrentDictionary<string, string> Mounted { get; } = new(StringComparer.Ordinal);

    /// <summary>The running container that has the volume.</summary>
    internal string? User { get; set; }

    internal static async Task<CsiHost> StartAsync(TimeSpan? timeout = null)
    {
        var host = new CsiHost(timeout ?? TestTimeout.Default);
        host.Plugin.Mount = (source, target) => Task.FromResult(host.Mounted.TryAdd(target, source));
        host.Plugin.Unmount = target => Task.FromResult(host.Mounted.TryRemove(target, out _));
        await host.Plugin.ListenAsync(host.root, Path.Combine(host.root, "disks"));
        return host;
    }

    internal static ClusterVolumeAssignment Assignment(PublishState state, ulong publication = 1) => new()
    {
        Volume = Data, Publication = publication,
        Status = new() { State = state, PublishContext = new Dictionary<string, string>(StringComparer.Ordinal) { ["disk"] = "sda" } },
    };

    /// <summary>The mounts as a daemon finds them at its start.</summary>
    internal CsiMounts OpenMounts() =>
        new(Plugins, new(Path.Combine(root, "records"), new(Path.Combine(root, "unreadable"), NullLogger.Instance)), _ => User)
        {
            IsMounted = Mounted.ContainsKey,
        };

    internal string ReadRecords() => string.Concat(Directory.GetFiles(Path.Combine(root, "records")).Select(File.ReadAllText));

    internal void DamageRecords() => Array.ForEach(Directory.GetFiles(Path.Combine(root, "records")), path => File.WriteAllText(path, "{"));

    public async ValueTask DisposeAsync()
    {
        Plugins.Dispose();
        await Plugin.DisposeAsync();
        Directory.Delete(root, recursive: true);
    }
}
