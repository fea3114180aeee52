using Orchestrator.Linux;
using Orchestrator.Worker.Engine.Disks;

namespace Orchestrator.Tests.Unit.Worker.Engine.Disks;

public sealed class DiskTotalsPlanTests : IDisposable
{
    private const long MiB = 1 << 20;

    private readonly string root = Directory.CreateTempSubdirectory("orch-inventory").FullName;

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void Each_file_counts_once_and_is_reclaimable_only_if_nothing_that_stays_has_it()
    {
        var (shared, own, pushed) = (Write("layers/shared/a", 1), Write("layers/own/a", 2), Write("content/pushed", 4));
        Directory.CreateDirectory($"{root}/registry");
        FileOps.MakeHardLink(pushed, $"{root}/registry/pushed");
        Write("manager/journal", 8);
        DiskItem[] items =
        [
            new(DiskItemKind.Records, "", [root]), new(DiskItemKind.Image, "old", [shared, own, pushed]) { IsPrunable = true },
            new(DiskItemKind.BuildCache, "step", [own]) { IsPrunable = true },
            new(DiskItemKind.Image, "new", [shared]) { IsActive = true }, new(DiskItemKind.Registry, "", [$"{root}/registry"]),
        ];

        var measured = DiskInventory.Measure(DiskTotalsPlan.Order(items), TestContext.Current.CancellationToken);

        Assert.Equal(
            [
                "Images 2 1 3 2", "Containers 0 0 0 0", "Local Volumes 0 0 0 0", "Build Cache 1 0 0 0", "Registry 1 0 4 0",
                "Records 1 0 8 0", "Outside Data Root 0 0 5 0",
            ],
            DiskTotalsPlan.Sum(measured, new(100 * MiB, (80 * MiB) - (MiB / 2), 0))
                .Select(row => $"{row.Type} {row.Count} {row.Active} {row.Size / MiB} {row.Reclaimable / MiB}"));
    }

    [Theory]
    [InlineData("var/lib/pg/PG_VERSION", true)]
    [InlineData("app/site.sqlite3", true)]
    [InlineData("cache/thumb.jpg", false)]
    public void A_database_among_a_container_s_own_files_is_noticed(string path, bool isDatabase)
    {
        Write(path, 0);
        var usage = DiskInventory.Measure([new(DiskItemKind.Container, "c", [root])], TestContext.Current.CancellationToken)[0].Usage;
        Assert.Equal((isDatabase, path.Split('/').Length + 1), (usage.HasMatch, usage.Inodes));
    }

    private string Write(string path, int mebibytes)
    {
        Directory.CreateDirectory(Path.GetDirectoryName($"{root}/{path}")!);
        File.WriteAllBytes($"{root}/{path}", System.Security.Cryptography.RandomNumberGenerator.GetBytes(mebibytes << 20));
        return $"{root}/{path}";
    }
}
