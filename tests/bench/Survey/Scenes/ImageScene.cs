using Orchestrator.Tests.Bench.Volumes;

namespace Orchestrator.Tests.Bench.Survey.Scenes;

/// <summary>An image with an application's files, and the archives that are made of it.</summary>
internal static class ImageScene
{
    internal static Scene Create(int scale)
    {
        var files = new FileSet($"an image of {300 * scale} files and {3 * scale} MB", 300 * scale, 10_000);
        const string remove = "docker rm -f app; docker images -q app | xargs -r docker rmi -f";
        const string import = $"{remove}; docker import files.tar app";
        const string create = $"{import}; docker create --name app app true; docker save -o image.tar app";
        var (absent, imported) = (new SceneState(remove, remove), new SceneState(import, import));
        var created = new SceneState(create, create);
        var saved = new SceneState($"{create}; {remove}", $"{create}; {remove}");
        SurveyRow[] rows =
        [
            Describe("image import", absent, "import files.tar app") with { To = imported },
            Describe("image save", created, "save -o saved.tar app"),
            Describe("container export", created, "export -o exported.tar app"),
            Describe("image load", saved, "load -i image.tar") with { To = imported },
        ];
        return new(files.Title, rows)
        {
            Cleared = absent,
            Arrange = folder =>
            {
                files.Create($"{folder}/files");
                return System.Formats.Tar.TarFile.CreateFromDirectoryAsync($"{folder}/files", $"{folder}/files.tar", false);
            },
        };
    }

    private static SurveyRow Describe(string name, SceneState from, string words) =>
        new(name, from, $"orch {words}") { Docker = $"docker {words}", Peer = new("Docker", $"docker {words}") };
}
