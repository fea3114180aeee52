using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Simulation.Liveness;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>A database and a web service on the first worker, each with a volume. Each write adds a file and its row.</summary>
internal sealed class StackLab : IDisposable
{
    internal const string Database = "db", Uploads = "uploads";

    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(310), CheckInterval = TimeSpan.FromMilliseconds(50);

    private readonly string root = Path.Combine(Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath(), $"orch-{Guid.NewGuid():N}");
    private int writes;

    /// <param name="workers">With three of them and one copy, the volumes have different standbys.</param>
    internal StackLab(ulong seed, int workers, int copies, string stackOfUploads = "shop")
    {
        (Random, Lab) = (new(~seed), new(seed, managers: 1, nodes: 1, runsAgents: true));
        var living = new LivingDisks();
        Nodes = [.. Enumerable.Range(2, workers).Select(number => new SimulatedNode(
            Lab, number, $"{root}/{number}", living, (to, _, stop) => ConnectAsync(LivenessLab.Id(number), to, stop),
            NullLogger.Instance))];
        Lab.RunFor(TimeSpan.FromSeconds(5));
        Nodes[1..].ForEach(node => Lab.SetAvailability(node.Number, NodeAvailability.Pause));
        Create(Database, "shop", copies, every: "5s");
        Lab.SetAvailability(Nodes[1].Number, NodeAvailability.Active);
        Lab.Until(_ => Volume(Database).Standbys.Count > 0, TimeSpan.FromMinutes(1), "the database has a standby");
        Lab.SetAvailability(Nodes[1].Number, NodeAvailability.Pause);
        Create(Uploads, stackOfUploads, copies, every: "7s");
        File.WriteAllText(Path.Combine(First.DataOf(Database), "PG_VERSION"), "17");
        Lab.Until(_ => Volume(Database).Status.HasDatabase, TimeSpan.FromSeconds(5), "the database is found");
        Lab.SetAvailability(Nodes[^1].Number, NodeAvailability.Active);
        Lab.Until(_ => Volume(Uploads).Standbys.Count > 0, TimeSpan.FromMinutes(1), "the uploads have a standby");
        Lab.SetAvailability(Nodes[1].Number, NodeAvailability.Active);
        Lab.Time.CreateTimer(_ => Write(), null, WriteInterval, WriteInterval);
        Lab.RunFor(TimeSpan.FromSeconds(20));
    }

    internal SeededRandom Random { get; }

    internal LivenessLab Lab { get; }

    internal List<SimulatedNode> Nodes { get; }

    internal SimulatedNode First => Nodes[0];

    /// <summary>Otherwise the rows name no files.</summary>
    internal bool AddsFiles { get; set; } = true;

    internal OwnedVolume Volume(string name) => Lab.State.Volumes[name];

    internal SimulatedNode Node(NodeId id) => Nodes.Single(node => node.Id == id);

    internal TimeSpan AgeOf(string volume) => Lab.Now - Volume(volume).NewestStandbyTime()!.Value;

    /// <summary>The numbers of the files that the folder has, or that its rows name.</summary>
    internal static string[] FilesIn(string folder) =>
        [.. Rows.Read(folder).Split(' ', StringSplitOptions.RemoveEmptyEntries).Where(row => row != "-")];

    internal List<string[]> CopiesOf(string volume) => [.. Nodes.Select(node => node.ReplicaOf(volume)).OfType<string>().Select(FilesIn)];

    internal void RunFor(double seconds, Action check)
    {
        for (var end = Lab.Now.AddSeconds(seconds); Lab.Now < end; check())
            Lab.RunFor(CheckInterval);
    }

    /// <summary>Whichever standbys took over now, each row would have its file.</summary>
    internal void CheckOrder() =>
        Assert.True(CopiesOf(Database).Max(rows => rows.Length) <= CopiesOf(Uploads).Min(files => files.Length), "a row has no file");

    public void Dispose() => Directory.Delete(root, recursive: true);

    private void Create(string volume, string stack, int copies, string every)
    {
        var labels = new Dictionary<string, string>
        {
            [StackSpec.NamespaceLabel] = stack, [VolumeLabels.Copies] = $"{copies}", [VolumeLabels.Every] = every,
        };
        var mount = new Mount { Type = "volume", Source = volume, Target = "/data", VolumeOptions = new() { Labels = labels } };
        Lab.Create(new()
        {
            Name = volume, Mode = new() { Replicated = new() { Replicas = 1 } },
            TaskTemplate = new()
            {
                ContainerSpec = new() { Image = "app:1", Mounts = [mount] }, Placement = new() { Constraints = ["node.role==worker"] },
            },
        });
        Lab.Until(_ => First.Writes(volume), TimeSpan.FromMinutes(1), "the task runs");
    }

    private void Write()
    {
        if (!First.Writes(Database) || !First.Writes(Uploads))
            return;
        var row = AddsFiles ? $"{++writes} " : "- ";
        if (AddsFiles)
            Rows.Write(First.DataOf(Uploads), Rows.Read(First.DataOf(Uploads)) + row);
        Rows.Write(First.DataOf(Database), Rows.Read(First.DataOf(Database)) + row);
    }

    private async Task<Stream> ConnectAsync(NodeId from, NodeId to, CancellationToken stop)
    {
        var server = Node(to);
        await Task.Delay(TimeSpan.FromMilliseconds(server.HasDaemon ? 2 : 3000), Lab.Time, stop);
        var stream = server.HasDaemon ? new SimulatedStream(() => !server.HasDaemon, Lab.Time, Random) : throw new IOException("no route");
        _ = server.ServeAsync(from, stream.Accept());
        return stream;
    }
}
