using System.Text.Json;

namespace Orchestrator.Tests.Acceptance.Clients.DockerDotNet;

/// <summary>Runs the steps of a journey, goes on after a wrong one, and prints one JSON line for each.</summary>
internal static class Steps
{
    internal static async Task StepAsync(string name, Func<Task> act)
    {
        string? wrong = null;
        try
        {
            await act();
        }
        catch (Exception e) // it is the step's result
        {
            wrong = $"{e}";
        }
        using var line = new MemoryStream();
        using (var json = new Utf8JsonWriter(line))
        {
            json.WriteStartObject();
            json.WriteString("step", name);
            json.WriteString("wrong", wrong);
            json.WriteEndObject();
        }
        Console.WriteLine(System.Text.Encoding.UTF8.GetString(line.ToArray()));
    }

    internal static void Equal<T>(T expected, T actual)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
            throw new InvalidOperationException($"expected {expected}, got {actual}");
    }

    internal static void True(bool right, object seen)
    {
        if (!right)
            throw new InvalidOperationException($"got {seen}");
    }

    internal static async Task EventuallyAsync(string what, Func<Task<bool>> ask)
    {
        for (var begin = TimeProvider.System.GetTimestamp(); !await ask(); await Task.Delay(
            TimeSpan.FromMilliseconds(100), TimeProvider.System))
        {
            if (TimeProvider.System.GetElapsedTime(begin) > TimeSpan.FromMinutes(1))
                throw new TimeoutException($"{what} did not come true");
        }
    }

    /// <summary>Records the progress reports of a call, in order.</summary>
    internal sealed class RecordingProgress<T> : IProgress<T>
    {
        private readonly List<T> items = [];

        internal IReadOnlyList<T> Items
        {
            get
            {
                lock (items)
                    return [.. items];
            }
        }

        public void Report(T value)
        {
            lock (items)
                items.Add(value);
        }
    }
}
