using Orchestrator.Manager.Api;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class JournalSpaceGuardTests
{
    private static readonly CreateService Create = new(new("a"), Scene.Spec("web")) { At = Scene.Start };

    [Fact]
    public void A_disk_with_free_space_refuses_nothing() =>
        new JournalSpaceGuard("/j", () => JournalSpaceGuard.MinFreeBytes, () => 0).RequireSpace(Create);

    [Fact]
    public void A_write_that_would_take_the_last_free_space_is_refused_with_a_message()
    {
        var refused = Assert.Throws<ApiException>(() => new JournalSpaceGuard("/j", () => 3 << 20, () => 3 << 20).RequireSpace(Create));
        Assert.Equal(507, refused.Status);
        Assert.StartsWith("No space left on device: 3072 KiB are free for the journal in /j, and it keeps 8 MiB for the cluster's own work. Nothing was changed.", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_removal_may_use_more_space_but_not_all()
    {
        var remove = new RemoveService(new("a")) { At = Scene.Start };
        new JournalSpaceGuard("/j", () => 0, () => JournalSpaceGuard.MinFreeBytesForRemovals).RequireSpace(remove);
        Assert.Throws<ApiException>(() =>
            new JournalSpaceGuard("/j", () => 0, () => JournalSpaceGuard.MinFreeBytesForRemovals - 1).RequireSpace(remove));
    }
}
