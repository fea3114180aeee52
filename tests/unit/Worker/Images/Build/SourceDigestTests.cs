using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class SourceDigestTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("orch-source-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData("000")]
    [InlineData("002")]
    [InlineData("027")]
    [InlineData("077")]
    public void Checkouts_of_the_same_code_have_the_same_digest(string umask) =>
        Assert.Equal(Digest(Checkout("022")), Digest(Checkout(umask)));

    [Theory]
    [InlineData("755")]
    [InlineData("600")]
    [InlineData("666")]
    public void A_mode_that_was_chosen_for_one_file_is_a_change(string mode)
    {
        var changed = Checkout("022");
        File.SetUnixFileMode(Path.Combine(changed, "lib/app.py"), (UnixFileMode)Convert.ToInt32(mode, 8));
        Assert.NotEqual(Digest(Checkout("022")), Digest(changed));
    }

    [Fact]
    public void Other_content_is_a_change()
    {
        var changed = Checkout("022");
        File.WriteAllText(Path.Combine(changed, "lib/app.py"), "other");
        Assert.NotEqual(Digest(Checkout("022")), Digest(changed));
    }

    private static string Digest(string checkout)
    {
        var view = new LayeredView([checkout]);
        return SourceDigest.Compute(
            CopySelection.Everything(view.Find("")!), SourceDigest.UmaskOf(view, "Dockerfile"), CancellationToken.None);
    }

    private string Checkout(string umask)
    {
        var top = Path.Combine(folder, Guid.NewGuid().ToString("N"));
        foreach (var name in (string[])["", "lib", ".git"])
            SetMode(Directory.CreateDirectory(Path.Combine(top, name)).FullName, "777");
        foreach (var name in (string[])["Dockerfile", "lib/app.py", "run", ".git/index"])
        {
            File.WriteAllText(Path.Combine(top, name), name == ".git/index" ? top : name);
            SetMode(Path.Combine(top, name), name == "run" ? "777" : "666");
        }

        return top;

        void SetMode(string path, string mode) =>
            File.SetUnixFileMode(path, (UnixFileMode)(Convert.ToInt32(mode, 8) & ~Convert.ToInt32(umask, 8)));
    }
}
