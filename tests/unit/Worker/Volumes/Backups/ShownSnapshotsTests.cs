using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

public sealed class ShownSnapshotsTests
{
    private static readonly BackupSnapshot Snapshot = new() { Id = "ab12", Volume = "data" };

    private readonly FakeTimeProvider time = new();
    private readonly ShownSnapshots shown;

    public ShownSnapshotsTests()
    {
        shown = new(time);
        shown.Keep("login", "data", [Snapshot]);
    }

    [Fact]
    public void A_list_serves_once()
    {
        Assert.Same(Snapshot, shown.Take("login", "data", "ab12"));
        Assert.Null(shown.Take("login", "data", "ab12"));
    }

    [Theory]
    [InlineData("other", "data", "ab12")]
    [InlineData("login", "other", "ab12")]
    [InlineData("login", "data", "ab")]
    [InlineData("login", "data", "latest")]
    [InlineData("login", "data", null)]
    public void Only_the_whole_id_with_the_same_login_and_volume_is_known(string login, string volume, string? id) =>
        Assert.Null(shown.Take(login, volume, id));

    [Fact]
    public void An_old_list_is_not_used()
    {
        time.Advance(ShownSnapshots.MaxAge);
        Assert.Null(shown.Take("login", "data", "ab12"));
    }
}
