using Orchestrator.Tests.Support;
using Orchestrator.Worker.Engine.ProjectFiles;

namespace Orchestrator.Tests.Unit.Worker.Engine.ProjectFiles;

public sealed class DeviceCopyTests : IDisposable
{
    private readonly TemporaryDirectory folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData("cat", 0, null)]
    [InlineData("cat", 60, null)]
    [InlineData("dog", -60, "a/photo")]
    [InlineData("ca", 60, "a/photo")]
    [InlineData(null, 0, "a/photo")]
    public void A_copy_must_exist_have_the_size_and_be_no_older(string? copy, int secondsLater, string? missing)
    {
        var (source, target) = (Directory.CreateDirectory(folder["old/a"]).FullName, Directory.CreateDirectory(folder["new/a"]).FullName);
        File.WriteAllText($"{source}/photo", "cat");
        File.WriteAllText($"{target}/other", "only in the copy");
        File.CreateSymbolicLink($"{source}/link", folder["old"]);
        File.CreateSymbolicLink($"{target}/link", folder["old"]);
        if (copy is not null)
        {
            File.WriteAllText($"{target}/photo", copy);
            File.SetLastWriteTimeUtc($"{target}/photo", File.GetLastWriteTimeUtc($"{source}/photo").AddSeconds(secondsLater));
        }

        Assert.Equal(missing, DeviceCopyCheck.ListMissing(folder["old"], folder["new"], CancellationToken.None).SingleOrDefault());
    }
}
