namespace Orchestrator.Tests.Integration.Hosts;

public sealed class ManyLayersTests
{
    [Fact]
    public async Task An_image_whose_paths_exceed_a_page_runs_without_the_options_of_new_kernels()
    {
        await using var host = await OrchHost.StartAsync();
        var layers = Enumerable.Range(1, 60)
            .Select(n => new[] { TestImages.TextFile($"layers/{n}", ""), TestImages.TextFile("top", $"{n}") });
        await File.WriteAllBytesAsync($"{host.Root}/deep.tar", TestImages.Archive("deep:1", new(), [TestImages.BusyboxLayer, .. layers]));
        (await host.OrchAsync("load", "-i", $"{host.Root}/deep.tar")).Succeeded();
        var ran = await host.OrchAsync(
            "run", "--name", "deep", "--network", "none", "deep:1", "sh", "-c",
            "ls /layers | wc -l; grep -c ' / .*lowerdir=' /proc/mounts; echo ! >> /top");
        Assert.Equal("60\n1\n", ran.Succeeded().Output);
        (await host.OrchAsync("cp", "deep:/top", $"{host.Root}/top")).Succeeded();
        Assert.Equal("60!\n", await File.ReadAllTextAsync($"{host.Root}/top"));
    }
}
