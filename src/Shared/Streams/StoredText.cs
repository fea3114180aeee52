namespace Orchestrator.Shared.Streams;

/// <summary>
/// Decodes bytes that cannot be refused, such as a stored secret: a replay of the journal must give the same state, and a repository must
/// keep its password. A user's file goes through <see cref="InputFile.Text"/>.
/// </summary>
public static class StoredText
{
    public static string Decode(byte[] bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes));
        return reader.ReadToEnd();
    }
}
