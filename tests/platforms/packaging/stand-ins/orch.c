/* Stands in for orch: prints the version, writes a manual page and completions, waits as a daemon, and records all other calls in /run/calls. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int main(int count, char **words)
{
    if (count == 2 && strcmp(words[1], "--version") == 0)
        return puts("orch version " VERSION) < 0;
    if (count == 2 && strcmp(words[1], "daemon") == 0)
        return pause();
#ifndef CLIENT
    if (count == 3 && strcmp(words[1], "daemon") == 0)
        return puts("--data-root") < 0;
#endif
    if (count == 3 && strcmp(words[1], "completion") == 0)
        return printf("# %s\n", words[2]) < 0;
    if (count == 4 && strcmp(words[2], "manual") == 0)
        return setenv("PAGES", words[3], 1) || system("mkdir -p \"$PAGES\" && echo '.TH \"ORCH\" 1 \"\" \"orch 1\"' >\"$PAGES/orch.1\"");
    FILE *calls = fopen("/run/calls", "a");
    fputs("orch", calls);
    for (int i = 1; i < count; i++)
        fprintf(calls, " %s", words[i]);
    fputs("\n", calls);
    return fclose(calls);
}
