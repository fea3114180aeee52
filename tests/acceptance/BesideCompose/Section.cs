namespace Orchestrator.Tests.Acceptance.BesideCompose;

/// <summary>A case, recording or difference in its file: the line <c>== NAME | FIELD | FIELD</c>, and the lines below it.</summary>
internal sealed record Section(string Name, string[] Fields, string[] Lines)
{
    private const string Marker = "== ";
    private const string Separator = " | ";

    internal static string Folder { get; } = Checkout.At("tests/acceptance/BesideCompose");

    /// <summary>Leaves out empty lines and comments.</summary>
    internal static IEnumerable<Section> Read(string path)
    {
        var lines = File.ReadLines(path).Where(line => line is [not '#', ..]).ToArray();
        for (var next = 0; next < lines.Length;)
        {
            Assert.StartsWith(Marker, lines[next], StringComparison.Ordinal);
            var head = lines[next][Marker.Length..].Split(Separator, 3);
            var body = lines.Skip(next + 1).TakeWhile(line => !line.StartsWith(Marker, StringComparison.Ordinal)).ToArray();
            next += 1 + body.Length;
            yield return new(head[0], head[1..], body);
        }
    }

    public override string ToString() => string.Join('\n', Lines.Prepend(Marker + string.Join(Separator, Fields.Prepend(Name))));
}
