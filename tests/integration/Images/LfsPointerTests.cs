using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Integration.Images;

public sealed class LfsPointerTests
{
    private static readonly string Pointer = $"version https://git-lfs.github.com/spec/v1\noid sha256:{new string('a', 64)}\nsize 9\n";

    [Fact]
    public async Task A_build_is_refused_only_if_it_would_copy_a_pointer()
    {
        using var store = await StoreFixture.StartAsync();

        var refusal = await Assert.ThrowsAsync<ImageException>(() => BuildAsync(ignored: ""));

        Assert.Contains("/app/logo.png", refusal.Message, StringComparison.Ordinal);
        await BuildAsync(ignored: "*.png");

        Task<string> BuildAsync(string ignored) => store.BuildAsync(
            "FROM scratch\nCOPY . /app\n", new ChrootRunner(), new() { Context = Stream.Null, Tags = ["site"], IsForDeploy = true },
            TestImages.TextFile("logo.png", Pointer), TestImages.TextFile("notes.txt", $"A pointer reads:\n{Pointer}"),
            TestImages.TextFile(".dockerignore", ignored));
    }
}
