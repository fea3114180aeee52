namespace Orchestrator.Tests.Integration.Images;

public sealed class ImplicitDirectoryTests
{
    [Fact]
    public async Task A_folder_that_a_layer_only_implies_keeps_the_mode_of_each_images_own_base()
    {
        using var store = await StoreFixture.StartAsync();
        foreach (var mode in (string[])["1777", "700", "755"])
        {
            await store.LoadAsync(TestImages.Archive(
                $"base:{mode}", new(),
                [TestImages.Folder("var", "711"), TestImages.Folder("var/tmp", mode), TestImages.Folder("srv", "700")],
                [TestImages.TextFile("var/tmp/a", "a"), TestImages.TextFile("srv/b", ""), TestImages.Folder("srv", "750")],
                [TestImages.TextFile("var/tmp/new/c", "c")]));
            Assert.Equal(
                $"711\n{mode}\n755\n750\nac",
                await store.InOverlayAsync($"base:{mode}", "cd $M; stat -c %a var var/tmp var/tmp/new srv; cat var/tmp/a var/tmp/new/c"));
        }
    }
}
